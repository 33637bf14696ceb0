package io.quorate.raft.internal.replica;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.Status;
import java.time.Duration;

/**
 * Detects that this node was removed from its group. Raft has no removal notification: the leader
 * simply stops sending to the node.
 *
 * <p>A node without leader contact therefore probes the other members with a ReadIndex request. A
 * leader sends heartbeats to all members, so repeated responses without any heartbeat imply that
 * this node is no longer one. A false positive does not affect safety: it only fails client calls,
 * and the next heartbeat or append clears it.
 *
 * <p>A removed node detects its removal within two election timeouts, provided that it can reach
 * the leader or has the change in its log. Proposals that it had already accepted then fail with an
 * unknown outcome.
 */
final class RemovalWatch {
  /** The request id that is reserved for probes. */
  private static final long PROBE = 0;

  /**
   * The number of probe responses that imply removal. More than one, because a heartbeat can be
   * lost or reordered.
   */
  private static final int RESPONSES_MIN = 3;

  private static final int PROBES_PER_TIMEOUT = 5;

  private final RaftCore core;

  private final long electionNanos;
  private long probeNanos;
  private int responses;

  RemovalWatch(RaftCore core, Duration electionTimeout, long nowNanos) {
    this.core = core;

    electionNanos = electionTimeout.toNanos();
    probeNanos = nowNanos + electionNanos;
  }

  boolean isRemoved() {
    return responses >= RESPONSES_MIN && !core.isLeader();
  }

  void received(Message message, long nowNanos) {
    if (message instanceof Message.ReadIndexReply reply && reply.request() == PROBE) {
      responses++;
    } else if (message instanceof Message.Heartbeat || message instanceof Message.Append) {
      confirmMembership(nowNanos);
    }
  }

  private void confirmMembership(long nowNanos) {
    responses = 0;
    probeNanos = nowNanos + electionNanos;
  }

  /** Advances the probe timer; returns whether to send a probe now. */
  boolean isProbeDue(long nowNanos) {
    if (core.isLeader()) {
      confirmMembership(nowNanos);
    }
    if (isRemoved() || nowNanos - probeNanos < 0) {
      return false;
    }
    probeNanos = nowNanos + electionNanos / PROBES_PER_TIMEOUT;
    Status status = core.status();
    if (status.lastIndex() == 0) {
      return false; // A new node that has not been added yet.
    }
    if (!status.membership().members().contains(status.self())) {
      responses++; // The local log shows the removal, which counts as a response.
      return false;
    }
    return true;
  }
}
