package io.quorate.core.tx;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;

/**
 * The fencing token that a transaction log issues to its coordinator. Each acquisition of the log
 * yields a larger number. The log, and every participant that uses a barrier, rejects requests with
 * a smaller number than it has seen. Fencing does not rely on clocks.
 *
 * @param owner the human-readable name of the process that holds the epoch
 * @param number the token, which increases with each acquisition; 0 is reserved for {@link #NONE}
 */
public record Epoch(String owner, long number) implements Comparable<Epoch> {

  /** The maximum length of an owner name, in characters. */
  public static final int OWNER_LENGTH_MAX = 128;

  /**
   * The epoch of unfenced records, which any process may write: {@code BEGIN} records that are
   * added within an application's local transaction.
   */
  public static final Epoch NONE = new Epoch("nobody", 0);

  public Epoch {
    requireNonNull(owner, "owner");
    Names.requirePrintable("owner", owner, OWNER_LENGTH_MAX);
    Require.atLeast("number", number, 0);
  }

  @Override
  public int compareTo(Epoch other) {
    return Long.compare(number, other.number);
  }

  @Override
  public String toString() {
    return number + "@" + owner;
  }
}
