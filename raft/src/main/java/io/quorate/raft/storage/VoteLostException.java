package io.quorate.raft.storage;

/**
 * Signals that this node's term or last vote may have been lost, because both copies on disk are
 * corrupt. The node must not run under its id again, since it could vote twice in one term. Remove
 * it from the group and add it under a new id, with an empty directory.
 */
public final class VoteLostException extends StorageException {
  private static final long serialVersionUID = 1;

  public VoteLostException(int group) {
    super(
        "group %d: the last vote may be lost, because no stored copy is readable;".formatted(group)
            + " remove this node from the group, and add it under another id",
        null);
  }
}
