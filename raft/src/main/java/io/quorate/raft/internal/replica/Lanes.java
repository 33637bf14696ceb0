package io.quorate.raft.internal.replica;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.Executor;

/**
 * The executors on which a replica runs. Each must run its tasks sequentially and in order;
 * different executors may run concurrently.
 *
 * @param loop runs the consensus core. All methods of {@link Replica} are called on it, and the
 *     other executors report their results to it
 * @param apply runs the state machine
 * @param slow runs blocking I/O: reading old entries from disk, and writing and opening snapshots
 */
public record Lanes(Executor loop, Executor apply, Executor slow) {
  public Lanes {
    requireNonNull(loop, "loop");
    requireNonNull(apply, "apply");
    requireNonNull(slow, "slow");
  }
}
