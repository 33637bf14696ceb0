package io.quorate.core.tx;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * A transaction ID, chosen by the caller. It also serves as the transaction's idempotency key:
 * starting a transaction again with the same ID returns the outcome of the first start, and nothing
 * runs twice. An ID must stay unique for as long as the log and the participants retain it.
 *
 * @param value 1 to {@value #LENGTH_MAX} printable ASCII characters, excluding space, so that the
 *     ID is safe in headers, database columns and log lines
 */
public record TxId(String value) implements Comparable<TxId> {

  /** The maximum length of an ID, in characters; each character is one byte. */
  public static final int LENGTH_MAX = 128;

  public TxId {
    Names.requirePrintable("tx", value, LENGTH_MAX);
  }

  @Override
  public int compareTo(TxId other) {
    return value.compareTo(requireNonNull(other, "other").value);
  }

  // equals and hashCode are written out for speed: those that a record generates use method
  // handles, which are slow until the JIT compiler has compiled them.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TxId that && value.equals(that.value);
  }

  @Override
  public int hashCode() {
    return value.hashCode();
  }

  @Override
  public String toString() {
    return value;
  }
}
