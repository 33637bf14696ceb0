package io.quorate.etcd.internal.machine;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** One node's interface to the consensus group that replicates the state. */
public interface Group {

  /** Proposes a command; completes with its result on the state machine's thread. */
  CompletableFuture<byte[]> propose(byte[] command);

  /**
   * Performs a linearizable read: runs {@code lookup} on the state machine's thread once every
   * command committed before this call has been applied.
   */
  <T> CompletableFuture<T> read(Supplier<T> lookup);

  /** Runs a task on the state machine's thread, between two commands. */
  void execute(Runnable task);
}
