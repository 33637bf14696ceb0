package io.quorate.raft.operator;

/**
 * An operator's command was not carried out, or not to its end. The message says why, and what to
 * do.
 */
public final class OperatorException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** What is known. */
  public enum Reason {
    /** It does not fit the group as it is; nothing was changed. */
    REFUSED,
    /** It would risk the quorum or data; nothing was changed. */
    UNSAFE,
    /** The node or the leader could not take it now; nothing was changed. */
    UNAVAILABLE,
    /** It has begun, or may have, and may still end. It can be repeated. */
    UNFINISHED
  }

  private final Reason reason;

  OperatorException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  /** What is known. */
  public Reason reason() {
    return reason;
  }
}
