package io.quorate.core.tx.log;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.core.tx.TxId;
import java.time.Instant;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One entry in the history of a transaction.
 *
 * @param tx the transaction ID
 * @param seq the sequence number: 0 for the {@link Kind#BEGIN} record, then consecutive. The pair
 *     {@code (tx, seq)} is unique, so writing a record is a compare-and-set that decides races
 * @param kind the meaning of the record to the log; protocol-specific data goes in {@code body}
 * @param force with {@link Force#FORCED}, the append returns once the record is durable; with
 *     {@link Force#LAZY}, the record becomes durable with the next {@code FORCED} one and may be
 *     lost in a crash until then
 * @param due when a coordinator must resume the transaction unless another record is appended
 *     first, by the log's clock. {@code null} means that the coordinator that wrote the record is
 *     working on the transaction, which becomes due as soon as another epoch is acquired
 * @param locks the names of locks to acquire and hold until the transaction's {@link Kind#END},
 *     each 1 to {@value #LOCK_LENGTH_MAX} characters. The record is written only if all of them can
 *     be acquired
 * @param body the protocol's payload, at most {@value #BODY_BYTES_MAX} bytes; the array must not be
 *     modified afterwards
 */
public record LogRecord(
    TxId tx,
    int seq,
    Kind kind,
    Force force,
    @Nullable Instant due,
    Set<String> locks,
    byte[] body) {

  /** The maximum size of a body, in bytes: 16 MiB minus 4 KiB for headers. */
  public static final int BODY_BYTES_MAX = (16 << 20) - 4096;

  /** The maximum length of a lock name, in characters. */
  public static final int LOCK_LENGTH_MAX = 128;

  /** The kinds of record that the log distinguishes. */
  public enum Kind {
    /** The first record of a transaction. Its body starts with the protocol ID. */
    BEGIN,
    /** Records intermediate progress. */
    STEP,
    /** Records the decision to complete or roll back the transaction. */
    DECIDE,
    /** Parks the transaction: retries stop until an operator resolves it. */
    PARK,
    /** Records an operator's decision, with name and reason, and ends a {@link #PARK}. */
    RESOLVE,
    /** The last record of a transaction. It releases all of the transaction's locks. */
    END
  }

  /** Specifies whether an append waits until its records are durable (fsync). */
  public enum Force {
    FORCED,
    LAZY
  }

  public LogRecord {
    requireNonNull(tx, "tx");
    requireNonNull(kind, "kind");
    requireNonNull(force, "force");
    requireNonNull(body, "body");
    Require.atLeast("seq", seq, 0);
    if ((seq == 0) != (kind == Kind.BEGIN)) {
      throw new IllegalArgumentException(
          "seq: " + seq + " with kind " + kind + " (expected: kind BEGIN if and only if seq is 0)");
    }
    Require.atMost("body", body.length, BODY_BYTES_MAX, "bytes");
    locks = Set.copyOf(locks);
    for (String lock : locks) {
      if (lock.isEmpty() || lock.length() > LOCK_LENGTH_MAX) {
        throw new IllegalArgumentException(
            "lock: %d characters (expected: 1..%d)".formatted(lock.length(), LOCK_LENGTH_MAX));
      }
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LogRecord that
        && tx.equals(that.tx)
        && seq == that.seq
        && kind == that.kind
        && force == that.force
        && java.util.Objects.equals(due, that.due)
        && locks.equals(that.locks)
        && Arrays.equals(body, that.body);
  }

  @Override
  public int hashCode() {
    return 31 * tx.hashCode() + seq;
  }

  @Override
  public String toString() {
    return "%s#%d %s%s due=%s locks=%s %dB"
        .formatted(tx, seq, kind, force == Force.LAZY ? "?" : "", due, locks, body.length);
  }
}
