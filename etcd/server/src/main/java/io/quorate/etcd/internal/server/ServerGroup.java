package io.quorate.etcd.internal.server;

import io.quorate.etcd.internal.machine.Group;
import io.quorate.raft.core.RoleChange;
import java.util.concurrent.CompletableFuture;

/** Extends {@link Group} with the Raft status and leadership operations that the services need. */
public interface ServerGroup extends Group {
  /**
   * A node's progress in the Raft log.
   *
   * @param committed the commit index
   * @param applied the index of the last applied entry
   */
  record Position(long committed, long applied) {}

  /** Returns this node's role, its term and the current leader. */
  RoleChange role();

  /** Returns this node's commit index and applied index. */
  CompletableFuture<Position> position();

  /** Returns whether this node is a learner that has to be promoted before it votes. */
  default CompletableFuture<Boolean> isLearner() {
    return CompletableFuture.completedFuture(false);
  }

  /** Transfers leadership to another member. Must be called on the leader. */
  CompletableFuture<Void> moveLeader(long to);
}
