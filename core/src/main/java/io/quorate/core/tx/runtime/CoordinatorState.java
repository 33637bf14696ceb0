package io.quorate.core.tx.runtime;

import static java.util.Objects.requireNonNull;

/**
 * The health of a coordinator: running, running with an unavailable log, or stopped.
 *
 * @param status the current status
 * @param why a one-sentence cause; empty while the status is {@link Status#RUNNING}
 */
public record CoordinatorState(Status status, String why) {

  /** The states of a coordinator. */
  public enum Status {
    /** The coordinator accepts work, and its log is available. */
    RUNNING,
    /**
     * The coordinator accepts work, but its last request to the log failed, or the database keeps
     * refusing its records. New transactions fail, and in-flight ones wait. With a database, this
     * state ends automatically when the database recovers; a log on a failed disk must be reopened.
     */
    LOG_AWAY,
    /**
     * The coordinator has stopped permanently, because it was closed or another coordinator has
     * taken over.
     */
    STOPPED
  }

  public CoordinatorState {
    requireNonNull(status, "status");
    requireNonNull(why, "why");
  }
}
