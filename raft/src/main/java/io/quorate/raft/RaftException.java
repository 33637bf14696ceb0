package io.quorate.raft;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.core.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a Raft operation failed. The subclass indicates whether the operation took effect,
 * and therefore whether a retry is safe: after {@link Refused} and {@link Superseded} it did not,
 * and after {@link Unknown} it may have. {@link Stopped} means that this node is closed or has
 * failed.
 */
public abstract sealed class RaftException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private RaftException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Returns the description of the failure, which is never {@code null}. */
  @Override
  public String getMessage() {
    return requireNonNull(super.getMessage());
  }

  /**
   * Signals that the operation was rejected and had no effect. It is safe to retry, on this node or
   * on the {@link #leader}.
   */
  public static final class Refused extends RaftException {
    private static final long serialVersionUID = 1;
    private final Refusal why;
    private final long leader;
    private final boolean isRemoved;

    /**
     * Creates the exception for a rejected operation.
     *
     * @param why the reason for the rejection
     * @param leader the id of the current leader; 0 if it is unknown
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
          "refused: this node was removed from its group; nothing was done; call a"
              + " current member instead",
          null);
      this.why = Refusal.NOT_LEADER;
      this.leader = 0;
      this.isRemoved = true;
    }

    /**
     * Creates the exception with which a node rejects calls after it has been removed from its
     * group. The reason is {@link Refusal#NOT_LEADER}, and {@link #isRemoved} is true.
     */
    public static Refused removed() {
      return new Refused();
    }

    /**
     * Returns whether this node has been removed from its group, in which case a retry can succeed
     * only on another node.
     */
    public boolean isRemoved() {
      return isRemoved;
    }

    /** Returns the reason why the operation was rejected. */
    public Refusal why() {
      return why;
    }

    /** Returns the id of the leader as known to the rejecting node, or 0 if it is unknown. */
    public long leader() {
      return leader;
    }
  }

  /**
   * Signals that the command was appended to the log, but a different entry was committed at its
   * index after a change of leader. The command was not applied and never will be, so it is safe to
   * retry.
   */
  public static final class Superseded extends RaftException {
    private static final long serialVersionUID = 1;
    private final long index;

    /**
     * Creates the exception for a command that was overwritten.
     *
     * @param index the log index at which the command was appended
     */
    public Superseded(long index) {
      super(
          "another entry was committed at index %d; this command was not applied and never will be"
              .formatted(index),
          null);
      this.index = index;
    }

    /** Returns the log index at which the command was appended. */
    public long index() {
      return index;
    }
  }

  /**
   * Signals that the outcome is unknown: the operation may have taken effect, or may still do so.
   * Retry only with an idempotent command or a {@link io.quorate.raft.session.SessionClient
   * session}: a read can show that the operation took effect, but not that it never will.
   */
  public static final class Unknown extends RaftException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception for an operation whose outcome is unknown.
     *
     * @param what a description of the event that left the outcome unknown
     * @param cause the underlying exception; may be {@code null}
     */
    public Unknown(String what, @Nullable Throwable cause) {
      super("outcome unknown: " + what, cause);
    }
  }

  /** Signals that this node has stopped, because it failed or was closed. Use another node. */
  public static final class Stopped extends RaftException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception for a call on a stopped node.
     *
     * @param why a description of why the node stopped
     * @param cause the underlying exception; may be {@code null}
     */
    public Stopped(String why, @Nullable Throwable cause) {
      super("this node has stopped: " + why, cause);
    }
  }
}
