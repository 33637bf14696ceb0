package io.quorate.raft.txlog;

import io.quorate.core.tx.TxId;
import java.time.Duration;
import java.time.Instant;

/**
 * The reply of a {@link TransactionTable}.
 *
 * @param latest the table's time
 * @param outcome the outcome of the command
 */
record TableReply(Instant latest, Outcome outcome) {

  /**
   * The outcome of a command. Outcomes other than {@link Acquired} and {@link Done} are refusals:
   * only the time was advanced.
   */
  sealed interface Outcome {}

  /** The epoch was acquired. */
  record Acquired(long epoch) implements Outcome {}

  /** Refused: another owner's lease has not expired. */
  record Held(String holder, Duration remaining) implements Outcome {}

  /** The command was carried out. */
  record Done() implements Outcome {}

  /** Refused: the epoch is not the newest one. */
  record Fenced(long newest) implements Outcome {}

  /**
   * Refused: the records do not follow the transaction's last one.
   *
   * @param expected the sequence number that would follow; {@link #ENDED} if the transaction has
   *     ended
   */
  record Conflict(int expected) implements Outcome {
    static final int ENDED = -1;
  }

  /** Refused: another transaction holds a lock. */
  record Locked(TxId holder, String lock) implements Outcome {}

  /** Refused: open transactions exceed {@link TableLimits#liveBytesMax}. */
  record Full(long liveBytes) implements Outcome {}

  /**
   * Refused: the command cannot be decoded, because it is malformed or comes from a newer release.
   */
  record Invalid() implements Outcome {}
}
