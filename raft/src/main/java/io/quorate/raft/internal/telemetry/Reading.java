package io.quorate.raft.internal.telemetry;

import io.quorate.raft.NodeHealth;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.Status;
import java.util.List;

/**
 * A group's status, as read by its own thread.
 *
 * @param atNanos when it was read
 * @param stopped whether the replica has stopped
 */
record Reading(long atNanos, Status status, NodeHealth health, boolean stopped) {
  static final String LEADER = "leader";
  static final String FOLLOWER = "follower";
  static final String LEADERLESS = "leaderless";
  static final String STOPPED = "stopped";

  /** The values of {@link #state}. */
  static final List<String> STATES = List.of(LEADER, FOLLOWER, LEADERLESS, STOPPED);

  String state() {
    if (stopped) {
      return STOPPED;
    }
    if (status.role() == Role.LEADER) {
      return LEADER;
    }
    return status.leader() == 0 ? LEADERLESS : FOLLOWER;
  }

  boolean leads() {
    return state().equals(LEADER);
  }
}
