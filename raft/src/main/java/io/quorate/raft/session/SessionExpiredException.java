package io.quorate.raft.session;

/**
 * Signals that a session no longer exists. Either it was closed, or it was evicted: the number of
 * sessions is limited, and it was idle while others were opened. Open a new session. If {@link
 * #mayHaveBeenApplied} is true, read the state to find out whether the command was applied.
 */
public final class SessionExpiredException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean applied;

  SessionExpiredException(long session, boolean mayHaveBeenApplied) {
    super(
        ("session %d has expired or was closed; open a new session. If idle"
                + " sessions are evicted too early, raise sessionsMax")
            .formatted(session));
    this.applied = mayHaveBeenApplied;
  }

  /**
   * Returns whether the command may have been applied. If false, it was not applied and never will
   * be.
   */
  public boolean mayHaveBeenApplied() {
    return applied;
  }
}
