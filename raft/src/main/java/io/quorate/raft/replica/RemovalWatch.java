package io.quorate.raft.replica;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.Status;
import java.time.Duration;

/**
 * Notices that this node was removed from its group. No message says so: the leader just stops
 * sending. A node that hears no leader therefore asks the others for a read index. A leader answers
 * that after a round of heartbeats to all members, so answers without heartbeats mean that this
 * node is none. The finding only refuses callers, and ends with the next message of a leader.
 */
final class RemovalWatch {
  /** The number of no real request. */
  private static final long PROBE = 0;

  /** More than one, because a heartbeat can be lost or overtaken. */
  private static final int ANSWERS = 3;

  private static final int PROBES_PER_TIMEOUT = 5;

  private final RaftCore core;

  private final long electionNanos;
  private long probeNanos;
  private int answers;

  RemovalWatch(RaftCore core, Duration electionTimeout, long nowNanos) {
    this.core = core;

    electionNanos = electionTimeout.toNanos();
    probeNanos = nowNanos + electionNanos;
  }

  boolean isRemoved() {
    return answers >= ANSWERS && !core.isLeader();
  }

  void received(Message message, long nowNanos) {
    if (message instanceof Message.ReadIndexReply reply && reply.request() == PROBE) {
      answers++;
    } else if (message instanceof Message.Heartbeat || message instanceof Message.Append) {
      isMember(nowNanos);
    }
  }

  private void isMember(long nowNanos) {
    answers = 0;
    probeNanos = nowNanos + electionNanos;
  }

  /** Time has passed; returns whether to ask the others now. */
  boolean isProbeDue(long nowNanos) {
    if (core.isLeader()) {
      isMember(nowNanos);
    }
    if (isRemoved() || nowNanos - probeNanos < 0) {
      return false;
    }
    probeNanos = nowNanos + electionNanos / PROBES_PER_TIMEOUT;
    Status status = core.status();
    if (status.lastIndex() == 0) {
      return false; // It waits to be added.
    }
    if (!status.membership().members().contains(status.self())) {
      answers++; // Its own log says so.
      return false;
    }
    return true;
  }
}
