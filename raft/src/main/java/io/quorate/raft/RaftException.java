package io.quorate.raft;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.core.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * An operation failed. The subclass says whether it took effect: {@link Refused} and {@link
 * Superseded} no, {@link Unknown} perhaps.
 */
public abstract sealed class RaftException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private RaftException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** What happened; never null. */
  @Override
  public String getMessage() {
    return requireNonNull(super.getMessage());
  }

  /**
   * The operation was refused and had no effect. It is safe to retry, here or at {@link #leader}.
   */
  public static final class Refused extends RaftException {
    private static final long serialVersionUID = 1;
    private final Refusal why;
    private final long leader;
    private final boolean isRemoved;

    /**
     * @param why the reason
     * @param leader the leader that this node knows of; 0 if it knows none
     */
    public Refused(Refusal why, long leader) {
      super(
          "refused: %s%s; nothing was done"
              .formatted(why, leader == 0 ? "" : " (node " + leader + " leads)"),
          null);
      this.why = why;
      this.leader = leader;
      this.isRemoved = false;
    }

    private Refused() {
      super(
          "refused: this node was removed from its group; nothing was done (expected: a call at a"
              + " member)",
          null);
      this.why = Refusal.NOT_LEADER;
      this.leader = 0;
      this.isRemoved = true;
    }

    /** The refusal of a node that is no member any more. */
    public static Refused removed() {
      return new Refused();
    }

    /** Whether this node was removed from its group: a retry helps only at another node. */
    public boolean isRemoved() {
      return isRemoved;
    }

    /** The reason. */
    public Refusal why() {
      return why;
    }

    /** The leader that this node knows of; 0 if it knows none. */
    public long leader() {
      return leader;
    }
  }

  /**
   * The command was appended to the log, and then another entry was committed at its index: the
   * command was not applied and never will be. It is safe to retry.
   */
  public static final class Superseded extends RaftException {
    private static final long serialVersionUID = 1;
    private final long index;

    /**
     * @param index the command's index in the log
     */
    public Superseded(long index) {
      super(
          "another entry was committed at index %d; this command was not applied and never will be"
              .formatted(index),
          null);
      this.index = index;
    }

    /** The command's index in the log. */
    public long index() {
      return index;
    }
  }

  /**
   * The outcome is unknown: the operation may have taken effect, or may still do so. Read the state
   * to find out, or make the operation idempotent and retry.
   */
  public static final class Unknown extends RaftException {
    private static final long serialVersionUID = 1;

    /**
     * @param what what happened
     */
    public Unknown(String what, @Nullable Throwable cause) {
      super("outcome unknown: " + what, cause);
    }
  }

  /** This node has stopped, because of a failure or because it was closed. */
  public static final class Stopped extends RaftException {
    private static final long serialVersionUID = 1;

    /**
     * @param why the cause
     */
    public Stopped(String why, @Nullable Throwable cause) {
      super("this node has stopped: " + why, cause);
    }
  }
}
