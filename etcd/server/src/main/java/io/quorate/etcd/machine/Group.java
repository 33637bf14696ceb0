package io.quorate.etcd.machine;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The nodes that replicate the state, as one of them sees them. */
public interface Group {

  /** Proposes a command; completes with its result on the state machine's thread. */
  CompletableFuture<byte[]> propose(byte[] command);

  /**
   * Reads, on the state machine's thread, a state in which all is applied that was committed before
   * this call.
   */
  <T> CompletableFuture<T> read(Supplier<T> lookup);

  /** Runs a task on the state machine's thread, between two commands. */
  void execute(Runnable task);
}
