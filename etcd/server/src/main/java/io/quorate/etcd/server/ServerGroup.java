package io.quorate.etcd.server;

import io.quorate.core.internal.Internal;
import io.quorate.etcd.machine.Group;
import io.quorate.raft.core.RoleChange;
import java.util.concurrent.CompletableFuture;

/**
 * The group as the server sees it: also who leads, and how far it has got.
 *
 * @hidden
 */
@Internal
public interface ServerGroup extends Group {
  /**
   * How far a node has got in the log.
   *
   * @param committed the last entry that it knows to be committed
   * @param applied the last entry that it has applied
   */
  record Position(long committed, long applied) {}

  /** This node's role, its term and the leader. */
  RoleChange role();

  /** How far this node has got. */
  CompletableFuture<Position> position();

  /** Returns whether this node is a learner that has to be promoted before it votes. */
  default CompletableFuture<Boolean> isLearner() {
    return CompletableFuture.completedFuture(false);
  }

  /** Makes another member the leader; only the leader can. */
  CompletableFuture<Void> moveLeader(long to);
}
