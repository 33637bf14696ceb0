package io.quorate.raft;

/**
 * The store of a {@link DurableStateMachine} does not fit the node's log: it is older than the
 * compacted log, or it belongs to another group. The store has not been changed.
 */
public final class StateMismatchException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /** Creates the exception, and appends the remedy to the description of the mismatch. */
  public StateMismatchException(String mismatch) {
    super(
        "state machine: "
            + mismatch
            + "; mount the store that belongs to this node or, if a majority of the group is"
            + " intact, delete both the store and the node's directory, and the leader repairs the"
            + " node");
  }
}
