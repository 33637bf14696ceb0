package io.quorate.raftsim.node;

import io.quorate.raft.core.RoleChange;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The simulated counterpart of a {@link io.quorate.raft.RaftNode}, for state machines that do more
 * than to apply commands: that propose some themselves, or have timers. It ends with a crash of its
 * node; the next start has another one. Everything runs on the simulated thread of the state
 * machine.
 */
public interface SimMember {

  /** The node's id. */
  long id();

  /** The node's clock, which may be faster or slower than others. */
  long nowNanos();

  /** The time of the simulation, which no node knows: for checks. */
  long timeNanos();

  /** See {@link io.quorate.raft.RaftNode#propose}; proposals are not forwarded to the leader. */
  CompletableFuture<byte[]> propose(byte[] command);

  /** See {@link io.quorate.raft.RaftNode#read}. */
  <T> CompletableFuture<T> read(Supplier<T> lookup);

  /** See {@link io.quorate.raft.RaftNode#execute}. */
  void execute(Runnable task);

  /** See {@link io.quorate.raft.RaftNode#onRoleChange}. */
  void onRoleChange(Consumer<RoleChange> listener);

  /** Runs a task again and again. */
  void every(long nanos, Runnable task);
}
