package io.quorate.raftsim.node;

import io.quorate.raft.core.RoleChange;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The simulated counterpart of a {@link io.quorate.raft.RaftNode}, for state machines that propose
 * commands themselves or use timers. An instance is valid until its node crashes, and each restart
 * gets a new one. All callbacks run on the state machine's simulated thread.
 */
public interface SimMember {

  /** Returns the node's ID. */
  long id();

  /** Returns the node's own clock in nanoseconds, which may drift relative to other nodes. */
  long nowNanos();

  /**
   * Returns the simulation's global time in nanoseconds. No real node has access to it, so use it
   * only for assertions.
   */
  long timeNanos();

  /**
   * Proposes a command like {@link io.quorate.raft.RaftNode#propose}, but without forwarding it to
   * the leader.
   */
  CompletableFuture<byte[]> propose(byte[] command);

  /** Performs a linearizable read; see {@link io.quorate.raft.RaftNode#read}. */
  <T> CompletableFuture<T> read(Supplier<T> lookup);

  /** Runs a task on the state machine's thread; see {@link io.quorate.raft.RaftNode#execute}. */
  void execute(Runnable task);

  /** Registers a listener for role changes; see {@link io.quorate.raft.RaftNode#onRoleChange}. */
  void onRoleChange(Consumer<RoleChange> listener);

  /** Runs a task periodically, every {@code nanos} nanoseconds. */
  void every(long nanos, Runnable task);

  /** Returns the node's store, in which a durable state machine keeps its state across restarts. */
  default SimStore store() {
    throw new UnsupportedOperationException(
        "this member has no store; use one from RaftSimulation.ofMembers()");
  }
}
