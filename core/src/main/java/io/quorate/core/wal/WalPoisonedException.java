package io.quorate.core.wal;

/**
 * Thrown after a write or fsync has failed. The log accepts no more records, because the kernel may
 * have discarded the data and would report the next fsync as successful. Everything before {@link
 * #durablePosition} is safe. Later records <em>may or may not</em> survive: close the log, reopen
 * it and replay it to find out.
 */
public final class WalPoisonedException extends WalException {
  private static final long serialVersionUID = 1;

  private final long durablePosition;

  WalPoisonedException(String directory, long durablePosition, Throwable cause) {
    super(
        "%s: a write failed: %s; the log is durable up to %d, and later records may be lost;"
                .formatted(directory, cause, durablePosition)
            + " close it, check the disk, then reopen and replay it",
        cause);
    this.durablePosition = durablePosition;
  }

  /** Returns the position up to which the log is known to be durable. */
  public long durablePosition() {
    return durablePosition;
  }
}
