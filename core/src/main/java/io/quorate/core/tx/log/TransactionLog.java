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
 * <p><b>Fencing.</b> Each {@link #acquire} returns a larger epoch. An append with any epoch but the
 * newest throws {@link FencedException} and writes nothing, so even if two processes act as
 * coordinator, at most one can write. Leases determine only how long a successor waits; safety does
 * not depend on them.
 *
 * <p><b>Durability.</b> An append returns normally once its {@link LogRecord.Force#FORCED} records,
 * and everything appended before them, are durable. A crash may lose {@code LAZY} records, but only
 * as a suffix of their transaction, so a history never has gaps. {@link #read}, {@link #head},
 * {@link #due} and {@link #list} return only durable data.
 *
 * <p><b>Atomicity.</b> The records of one append become durable together or not at all.
 *
 * <p><b>Time.</b> {@link #now} is the log's own clock, and the only clock used in records. It never
 * goes backwards, even across restarts. It affects only the timing of retries and timeouts.
 *
 * <p><b>Threads.</b> All methods are blocking and may be called concurrently from platform or
 * virtual threads. An interrupt does not abort an append, and the interrupt status is preserved.
 *
 * <p>Every implementation passes {@code TransactionLogContract} in quorate-testkit.
 *
 * <p>Appending is a compare-and-set on the sequence number, so if two writers race for a record,
 * only one succeeds. Here a timeout and a commit race for the decision:
 * <!-- excerpt:core/src/test/java/io/quorate/core/KernelExample.java -->
 *
 * <pre>{@code
 * try (TransactionLog log = FileTransactionLog.open(directory)) {
 *   Epoch epoch = log.acquire("shop-1", Duration.ofSeconds(10));
 *   TxId order = new TxId("order/7");
 *   log.append(epoch, List.of(record(order, 0, Kind.BEGIN, "ann, 2 lamps")));
 *   log.append(epoch, List.of(record(order, 1, Kind.DECIDE, "undo: out of time")));
 *   try {
 *     log.append(epoch, List.of(record(order, 1, Kind.DECIDE, "do")));
 *     return "do";
 *   } catch (SequenceConflictException tooLate) {
 *     return new String(log.read(order).get(1).body(), UTF_8);
 *   }
 * }
 * }</pre>
 */
public interface TransactionLog extends AutoCloseable {

  /**
   * Makes the caller the coordinator of this log and returns its epoch. The epoch is larger than
   * all earlier ones, even across restarts and crashes.
   *
   * <p>A process with the same {@code owner} as the current holder takes over immediately. A
   * restarted coordinator therefore does not wait for its own lease, and fences off whatever
   * remains of its previous run.
   *
   * @param owner the name of the acquiring process; see {@link Epoch#owner()}
   * @param lease how long other processes must wait after the last renewal before they may take
   *     over; positive. A log whose storage is exclusive to one process ignores the lease, and
   *     acquiring it always succeeds
   * @throws EpochHeldException if another owner's lease has not expired
   * @throws IllegalArgumentException if {@code lease} is not positive
   * @throws LogUnavailableException if the storage is unavailable
   */
  Epoch acquire(String owner, Duration lease) throws EpochHeldException;

  /**
   * Renews the lease of {@code epoch} for its original duration, starting now. Renewal succeeds
   * even after the lease has expired, as long as no other coordinator has taken over.
   *
   * @throws FencedException if {@code epoch} has been superseded
   */
  void renew(Epoch epoch) throws FencedException;

  /**
   * Releases the lease, so that the next {@link #acquire} does not have to wait. This method is
   * idempotent, ignores a superseded epoch and never throws; if it fails, the lease simply expires.
   */
  void release(Epoch epoch);

  /**
   * Atomically appends consecutive records of one transaction. If any of them is {@link
   * LogRecord.Force#FORCED}, returns only when they are durable.
   *
   * <p>Rejections are thrown synchronously for {@code LAZY} records too, with one exception: if
   * another process has just acquired a newer epoch, a {@code LAZY} append may return normally and
   * then be lost, as in a crash.
   *
   * @param epoch the current epoch; never {@link Epoch#NONE}
   * @param records one or more records of the same transaction, with consecutive {@code seq} and
   *     none after an {@code END}
   * @throws IllegalArgumentException if {@code records} violates these conditions; nothing was
   *     written
   * @throws FencedException if {@code epoch} has been superseded; nothing was written
   * @throws SequenceConflictException if the transaction is not at {@code seq - 1}, or has ended;
   *     nothing was written
   * @throws LockHeldException if another transaction holds one of the locks; nothing was written
   * @throws LogFullException if there is no space for a {@code BEGIN}; nothing was written. Open
   *     transactions have reserved space
   * @throws IndeterminateException if the records may or may not be durable; call {@link #read} to
   *     find out before acting
   * @throws LogUnavailableException if the storage is unavailable or has failed; this call wrote
   *     nothing
   */
  void append(Epoch epoch, List<LogRecord> records)
      throws FencedException, SequenceConflictException, LockHeldException, LogFullException;

  /**
   * Returns all records of a transaction in order, or an empty list if the ID is unknown or has
   * expired.
   */
  List<LogRecord> read(TxId tx);

  /** Returns the current state of a transaction, or empty if the ID is unknown or has expired. */
  Optional<TxHead> head(TxId tx);

  /**
   * Returns the open transactions that the holder of {@code epoch} must resume, most overdue first.
   * These are the transactions whose {@code due} time has passed, and those without a due time
   * whose last record was written by an older epoch. The latter count as due since that record.
   *
   * @param limit the maximum number to return; at least 1
   * @throws FencedException if {@code epoch} has been superseded
   */
  List<TxHead> due(Epoch epoch, int limit) throws FencedException;

  /**
   * Returns one page of the transactions with the given statuses, ordered by ID.
   *
   * @param after the last ID of the previous page, or {@code null} for the first page
   * @param limit the page size; at least 1
   */
  List<TxHead> list(Set<TxHead.Status> statuses, @Nullable TxId after, int limit);

  /** Returns the time on the log's clock, which never goes backwards, even across restarts. */
  Instant now();

  /**
   * Returns the underlying log if this one is a decorator, and otherwise this log. Coordinators use
   * it to detect that they share a log.
   */
  default TransactionLog unwrapped() {
    return this;
  }

  /**
   * Returns a random value that distinguishes this log from others, or an empty string if it cannot
   * store one. The value is durable before it is first returned, and never changes. Two-phase
   * commit puts it into the IDs of XA branches.
   *
   * @throws LogUnavailableException if the storage fails
   */
  default String identity() {
    return "";
  }

  /**
   * Flushes queued records, including {@code LAZY} ones, and releases this instance's leases and
   * all other resources. Idempotent. Afterwards, {@link #release} does nothing and every other
   * method throws {@link IllegalStateException}.
   *
   * @throws LogUnavailableException if {@code LAZY} records could not be written; the resources are
   *     still released
   */
  @Override
  void close();
}
