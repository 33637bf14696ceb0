package io.quorate.testkit.sim;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LockHeldException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory {@link TransactionLog} on simulated time that guarantees exactly what the contract
 * requires and no more. {@code LAZY} appends remain volatile until the next {@code FORCED} append
 * or read, and {@link #crash} loses as many of them as the test chooses.
 *
 * <p>Each instance represents the log as opened by one process; {@link #openAnother} opens the same
 * storage as another process. Thread-safe.
 */
public final class SimTransactionLog implements TransactionLog {
  private static final Comparator<TxHead> LONGEST_DUE_FIRST =
      Comparator.comparing(SimTransactionLog::dueSince).thenComparing(TxHead::tx);

  private final SimLogDisk disk;
  private final InstantSource clock;
  private boolean closed;
  private boolean full;
  private @Nullable AppendFault fault;

  private SimTransactionLog(SimLogDisk disk, InstantSource clock) {
    this.disk = disk;
    this.clock = requireNonNull(clock, "clock");
  }

  /**
   * Creates an empty log.
   *
   * @param clock the storage's clock, for example {@link SimWorld#clock()}
   */
  public static SimTransactionLog on(InstantSource clock) {
    return new SimTransactionLog(new SimLogDisk(), clock);
  }

  /** Opens the same storage as another process. */
  public SimTransactionLog openAnother() {
    return new SimTransactionLog(disk, clock);
  }

  /** Returns the number of this process's appends that a crash could currently lose. */
  public int volatileAppends() {
    return locked(() -> disk.pending(this));
  }

  /**
   * Makes the oldest volatile appends durable, as an operating system does in the background.
   *
   * @param appends the number of appends, from 0 to {@link #volatileAppends()}
   */
  public void persist(int appends) {
    synchronized (disk.guard) {
      requireAppends(appends);
      disk.persist(appends);
    }
  }

  /**
   * Simulates a crash of this process. Its lease is not released.
   *
   * @param kept the number of volatile appends that survive, oldest first, from 0 to {@link
   *     #volatileAppends()}
   */
  public void crash(int kept) {
    synchronized (disk.guard) {
      requireAppends(kept);
      closed = true;
      if (disk.pending(this) > 0) {
        disk.persist(kept);
        disk.lose();
      }
    }
  }

  private void requireAppends(int appends) {
    int volatileAppends = disk.pending(this);
    if (appends < 0 || appends > volatileAppends) {
      throw new IllegalArgumentException(
          "appends: %d (expected: 0..%d, the number of appends that are not yet durable)"
              .formatted(appends, volatileAppends));
    }
  }

  /**
   * Injects a fault into the next append of this process that would otherwise have been accepted.
   */
  public void failNext(AppendFault next) {
    locked(() -> fault = requireNonNull(next, "next"));
  }

  /** Sets whether the log is full, in which case it rejects {@code BEGIN} records. */
  public void full(boolean isFull) {
    locked(() -> full = isFull);
  }

  /**
   * Returns the heads of all transactions, ordered by ID and including volatile appends. Unlike
   * {@link #head}, this makes nothing durable.
   */
  public List<TxHead> inspect() {
    return locked(
        () -> disk.heads(true).stream().sorted(Comparator.comparing(TxHead::tx)).toList());
  }

  /** Returns the locks that are held, with their holders. Makes nothing durable. */
  public Map<String, TxId> locks() {
    return locked(disk::locks);
  }

  @Override
  public Epoch acquire(String owner, Duration lease) throws EpochHeldException {
    Require.positive("lease", lease);
    synchronized (disk.guard) {
      requireOpen();
      Instant now = disk.time(clock.instant());
      Map.@Nullable Entry<String, Duration> holder = disk.holder(owner, now);
      if (holder != null) {
        throw new EpochHeldException("simulated log", holder.getKey(), holder.getValue());
      }
      return disk.acquire(this, owner, lease, now);
    }
  }

  @Override
  public void renew(Epoch epoch) throws FencedException {
    synchronized (disk.guard) {
      requireOpen();
      requireNewest(epoch);
      disk.renew(disk.time(clock.instant()));
    }
  }

  @Override
  public void release(Epoch epoch) {
    locked(() -> {
      disk.release(epoch);
      return epoch;
    });
  }

  @Override
  public void append(Epoch epoch, List<LogRecord> records)
      throws FencedException, SequenceConflictException, LockHeldException, LogFullException {
    requireSequence(records);
    synchronized (disk.guard) {
      requireOpen();
      requireNewest(epoch);
      requireNext(records.getFirst());
      requireLocks(records);
      if (full && records.getFirst().seq() == 0) {
        throw new LogFullException("simulated log is full, and rejects new transactions");
      }
      AppendFault failing = fault;
      fault = null;
      if (failing == AppendFault.UNAVAILABLE) {
        throw new LogUnavailableException("simulated log is unavailable");
      }
      if (failing != AppendFault.INDETERMINATE_LOST) {
        disk.append(this, epoch.number(), records, disk.time(clock.instant()));
      }
      if (failing == AppendFault.INDETERMINATE_WRITTEN) {
        disk.persist(disk.pending(this));
      }
      if (failing != null) {
        throw new IndeterminateException(
            "simulated log: the connection was lost", new java.io.EOFException("connection"));
      }
    }
  }

  private static void requireSequence(List<LogRecord> records) {
    if (records.isEmpty()) {
      throw new IllegalArgumentException("records: empty (expected: at least one)");
    }
    LogRecord first = records.getFirst();
    for (int i = 0; i < records.size(); i++) {
      LogRecord record = records.get(i);
      if (!record.tx().equals(first.tx()) || record.seq() != first.seq() + i) {
        throw new IllegalArgumentException(
            "records: %s after %s (expected: consecutive records of one transaction)"
                .formatted(record, first));
      }
      if (record.kind() == LogRecord.Kind.END && i < records.size() - 1) {
        throw new IllegalArgumentException(
            "records: no record may follow the END record " + record);
      }
    }
  }

  private void requireNewest(Epoch epoch) throws FencedException {
    if (!epoch.equals(disk.newest()) || epoch.number() == 0) {
      throw new FencedException(epoch, disk.newest().number());
    }
  }

  private void requireNext(LogRecord first) throws SequenceConflictException {
    int size = disk.size(first.tx());
    if (first.seq() != size || disk.isEnded(first.tx())) {
      throw new SequenceConflictException(first.tx(), first.seq(), size);
    }
  }

  private void requireLocks(List<LogRecord> records) throws LockHeldException {
    for (LogRecord record : records) {
      for (String lock : record.locks()) {
        TxId holder = disk.lockHolder(lock);
        if (holder != null && !holder.equals(record.tx())) {
          throw new LockHeldException(lock, holder);
        }
      }
    }
  }

  @Override
  public List<LogRecord> read(TxId tx) {
    return flushAndRead(() -> disk.read(tx));
  }

  @Override
  public Optional<TxHead> head(TxId tx) {
    return flushAndRead(() -> Optional.ofNullable(disk.head(tx)));
  }

  @Override
  public List<TxHead> due(Epoch epoch, int limit) throws FencedException {
    Require.atLeast("limit", limit, 1);
    synchronized (disk.guard) {
      requireOpen();
      requireNewest(epoch);
      disk.persist(disk.pending(this));
      Instant now = disk.time(clock.instant());
      return disk.heads(false).stream()
          .filter(head -> isDue(head, epoch, now))
          .sorted(LONGEST_DUE_FIRST)
          .limit(limit)
          .toList();
    }
  }

  private static boolean isDue(TxHead head, Epoch epoch, Instant now) {
    if (head.status() != TxHead.Status.OPEN) {
      return false;
    }
    Instant due = head.due();
    return due == null ? head.epoch() < epoch.number() : !due.isAfter(now);
  }

  private static Instant dueSince(TxHead head) {
    Instant due = head.due();
    return due == null ? head.changedAt() : due;
  }

  @Override
  public List<TxHead> list(Set<TxHead.Status> statuses, @Nullable TxId after, int limit) {
    Require.atLeast("limit", limit, 1);
    return flushAndRead(() ->
        disk.heads(false).stream()
            .filter(head -> statuses.contains(head.status()))
            .filter(head -> after == null || head.tx().compareTo(after) > 0)
            .sorted(Comparator.comparing(TxHead::tx))
            .limit(limit)
            .toList());
  }

  @Override
  public Instant now() {
    return locked(() -> {
      requireOpen();
      return disk.time(clock.instant());
    });
  }

  @Override
  public void close() {
    synchronized (disk.guard) {
      if (!closed) {
        disk.persist(disk.pending(this));
        disk.releaseAll(this);
        closed = true;
      }
    }
  }

  private interface Query<T> {
    T query();
  }

  private <T> T locked(Query<T> query) {
    synchronized (disk.guard) {
      return query.query();
    }
  }

  /**
   * Flushes this process's pending appends and then runs a query, because queries may return only
   * durable data.
   */
  private <T> T flushAndRead(Query<T> query) {
    return locked(() -> {
      requireOpen();
      disk.persist(disk.pending(this));
      return query.query();
    });
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the log is closed");
    }
  }
}
