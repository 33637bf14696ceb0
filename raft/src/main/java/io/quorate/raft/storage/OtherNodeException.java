package io.quorate.raft.storage;

/**
 * Signals that the data directory belongs to another node or another cluster. Nothing was changed.
 * Check the node id, the cluster name and the mounted volume.
 */
public final class OtherNodeException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  public OtherNodeException(String disk, Object found, Object expected) {
    super(
        "%s: belongs to %s, not to %s; check the directory, node id and cluster name"
            .formatted(disk, found, expected));
  }
}
