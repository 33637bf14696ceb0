package io.quorate.core.tx.log;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The durable log in which a coordinator records its transactions.
 *
 * <p><b>Fencing.</b> {@link #acquire} returns a larger epoch each time. An append under an epoch
 * that is not the newest throws {@link FencedException} and writes nothing: of two processes that
 * both believe to be the coordinator, at most one can write. Leases only decide how long the next
 * coordinator waits; safety does not depend on them.
 *
 * <p><b>Durability.</b> An append returns normally once each of its {@link LogRecord.Force#FORCED}
 * records is durable, and with it everything appended before. LAZY records may be lost in a crash,
 * but only as a suffix of their transaction: a transaction's records never have a gap. What {@link
 * #read}, {@link #head}, {@link #due} and {@link #list} show is durable: nothing they return can be
 * lost afterwards.
 *
 * <p><b>Atomicity.</b> All records of one append become durable together or not at all.
 *
 * <p><b>Time.</b> {@link #now} is the log's own clock, the only one written into records: it does
 * not go back, not even over a restart. Only the time of retries and timeouts depends on it.
 *
 * <p><b>Threads.</b> All methods may be called by many threads at once, platform or virtual, and
 * block the caller. An interrupt does not abandon an append: it is kept and the append completes.
 *
 * <p>Every implementation passes {@code TransactionLogContract} of quorate-testkit.
 */
public interface TransactionLog extends AutoCloseable {

  /**
   * Becomes the coordinator of this log.
   *
   * <p>A process with the same {@code owner} takes over immediately: a restarted coordinator need
   * not wait for its own lease, and fences what is left of its previous run. The new epoch is
   * larger than every earlier one, also over close and crash.
   *
   * @param owner name of the process that acquires; see {@link Epoch#owner()}
   * @param lease how long others wait for a renewal before they may take over; positive. A log
   *     whose storage already has a single owner ignores it: there acquiring always succeeds
   * @throws EpochHeldException when another owner's lease has not run out; names it
   * @throws IllegalArgumentException when {@code lease} is not positive
   * @throws LogUnavailableException when the storage does not answer
   */
  Epoch acquire(String owner, Duration lease) throws EpochHeldException;

  /**
   * Extends the lease of {@code epoch}, from now, by the duration it was acquired with. Works after
   * the lease has run out too, as long as no other coordinator has taken over.
   *
   * @throws FencedException when {@code epoch} is not the newest
   */
  void renew(Epoch epoch) throws FencedException;

  /**
   * Gives the lease up, so that the next {@link #acquire} need not wait. Idempotent, does nothing
   * for an epoch that is not the newest, and never throws: at worst the lease runs out by itself.
   */
  void release(Epoch epoch);

  /**
   * Adds records of one transaction, in sequence. Returns once they are durable if one of them is
   * {@link LogRecord.Force#FORCED}. Refusals are thrown from here for LAZY ones too, with one
   * exception: where a newer epoch was acquired elsewhere a moment ago, a LAZY append may return
   * and be lost, as in a crash.
   *
   * @param epoch the newest; {@link Epoch#NONE} never is
   * @param records not empty, all of one transaction, with consecutive {@code seq}, none behind an
   *     {@code END}
   * @throws IllegalArgumentException {@code records} are none of that; nothing was written
   * @throws FencedException {@code epoch} is not the newest; nothing was written
   * @throws SequenceConflictException the transaction is not at {@code seq - 1}, or has ended;
   *     nothing was written
   * @throws LockHeldException another transaction holds one of the locks; nothing was written
   * @throws LogFullException no room for a {@code BEGIN}; nothing was written. Room for what open
   *     transactions need is reserved
   * @throws IndeterminateException it is not known whether the records are durable; find out with
   *     {@link #read} before acting on either
   * @throws LogUnavailableException the log does not work any more; nothing was written by this
   *     call
   */
  void append(Epoch epoch, List<LogRecord> records)
      throws FencedException, SequenceConflictException, LockHeldException, LogFullException;

  /** All records of a transaction in sequence; empty where the log does not know it (any more). */
  List<LogRecord> read(TxId tx);

  /** Where a transaction stands; empty where the log does not know it (any more). */
  Optional<TxHead> head(TxId tx);

  /**
   * The open transactions that the holder of {@code epoch} must continue: those whose {@code due}
   * time has come, and those without one whose last record is of an older epoch; the latter count
   * as due since their last record. Longest due first, at most {@code limit}.
   *
   * @param limit at least 1
   * @throws FencedException when {@code epoch} is not the newest
   */
  List<TxHead> due(Epoch epoch, int limit) throws FencedException;

  /**
   * Transactions in a status, in the order of their ids, at most {@code limit}.
   *
   * @param after continue behind this id; {@code null} from the start
   * @param limit at least 1
   */
  List<TxHead> list(Set<TxHead.Status> statuses, @Nullable TxId after, int limit);

  /** The log's time: never before any time it gave earlier, over restarts too. */
  Instant now();

  /**
   * The log that this one only decorates, or itself. Coordinators find by it that they share a log.
   */
  default TransactionLog unwrapped() {
    return this;
  }

  /**
   * Writes what is queued, LAZY records included, releases the leases acquired here and all other
   * resources. Idempotent; every other method then throws {@link IllegalStateException}, except
   * {@link #release}, which does nothing.
   *
   * @throws LogUnavailableException when LAZY records could not be written; resources are released
   *     all the same
   */
  @Override
  void close();
}
