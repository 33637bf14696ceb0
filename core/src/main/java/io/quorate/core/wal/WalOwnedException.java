package io.quorate.core.wal;

/**
 * Thrown when the log is already open, in this or another process. Close it or stop that process;
 * the lock is released when the process exits.
 */
public final class WalOwnedException extends WalException {
  private static final long serialVersionUID = 1;

  private final String owner;

  WalOwnedException(String directory, String owner, Throwable cause) {
    super(
        "%s: owned by %s; close the log there, or stop that process".formatted(directory, owner),
        cause);
    this.owner = owner;
  }

  /**
   * Returns the description that the owner wrote to the lock file: its process ID, host and start
   * time.
   */
  public String owner() {
    return owner;
  }
}
