package io.quorate.core.tx.log.file;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.wal.Room;
import io.quorate.core.wal.WalException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the write-ahead log. Once it holds more than {@link FileLogConfig#checkpointBytes} of
 * obsolete data, a checkpoint copies the transactions that still have records in the older half to
 * the end of the log, as CARRY records, and then deletes the older half.
 *
 * <p>With {@code K} bytes of transactions in memory and {@code T = checkpointBytes}, a checkpoint
 * starts at a log length of {@code T + 2K}. It rewrites at most {@code K} bytes and deletes about
 * {@code T/2 + K}, so the log shrinks and write amplification is bounded.
 *
 * <p>The invariant is that every transaction in memory can be rebuilt from the log at any moment.
 * Segments are therefore deleted only after the copies are durable. A crash during a checkpoint
 * leaves the originals, the copies or both, and replay ignores duplicates.
 */
final class Checkpointer {
  private static final Logger LOGGER = LoggerFactory.getLogger(Checkpointer.class);

  /**
   * The number of bytes copied between waits for an fsync, which bounds the delay for concurrent
   * appends.
   */
  private static final int STRIDE_BYTES = 1 << 20;

  private static final Duration RECLAIM_INTERVAL = Duration.ofSeconds(1);

  private final Journal journal;
  private final Table table;
  private final EpochGate epochs;
  private final LogClock clock;
  private final FileLogConfig config;
  private final Executor background;
  private final int strideBytes;
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final Object working = new Object();
  private final AtomicLong checkpoints = new AtomicLong();
  private final AtomicLong carriedBytes = new AtomicLong();

  /** After a failed checkpoint, the position that the log must reach before the next attempt. */
  private volatile long notBefore;

  private final AtomicReference<Instant> lastReclaim = new AtomicReference<>(Instant.MIN);
  private volatile boolean reclaimRequested;
  private volatile boolean stopped;

  Checkpointer(
      Journal journal,
      Table table,
      EpochGate epochs,
      LogClock clock,
      FileLogConfig config,
      Executor background) {
    this.journal = journal;
    this.table = table;
    this.epochs = epochs;
    this.clock = clock;
    this.config = config;
    this.background = background;
    this.strideBytes = Math.min(STRIDE_BYTES, config.wal().queueBytesMax());
  }

  /**
   * Starts a checkpoint if the append that ended at {@code position} has made the log long enough.
   */
  void startIfDue(long position) {
    long due = journal.first() + config.checkpointBytes() + 2 * bytesInMemory();
    if (position >= due && position >= notBefore && !stopped) {
      start();
    }
  }

  /**
   * Tries to free space on a full disk by deleting the oldest segment, at most once per second. The
   * segment's live data has to be copied into the space that is reserved for open transactions, so
   * it is deleted only if at most an eighth of it is live.
   */
  void reclaimSpace() {
    Instant now = clock.reading();
    Instant last = lastReclaim.get();
    if (!now.isBefore(last.plus(RECLAIM_INTERVAL)) && lastReclaim.compareAndSet(last, now)) {
      reclaimRequested = true;
      start();
    }
  }

  private void start() {
    if (scheduled.compareAndSet(false, true)) {
      try {
        background.execute(this::run);
      } catch (RuntimeException | Error e) {
        if (!scheduled.compareAndSet(true, false)) {
          throw e; // The task ran on this thread and failed.
        }
        // The executor rejected the task. The append that triggered it is already written and must
        // not fail.
        postpone();
        LOGGER.warn("checkpoint not started, tried again later cause={}", e.toString());
      }
    }
  }

  private long bytesInMemory() {
    return table.liveBytes() + table.retainedBytes();
  }

  private void run() {
    synchronized (working) {
      try {
        scheduled.set(false);
        if (!stopped) {
          table.forgetEnded();
          if (reclaimRequested) {
            reclaimRequested = false;
            reclaimOldestSegment();
          } else {
            compactOlderHalf();
          }
        }
      } catch (WalException | LogUnavailableException failed) {
        // No data is lost, because segments are deleted only after their copies are durable.
        postpone();
        LOGGER.warn("checkpoint failed, tried again later cause={}", failed.toString());
      } catch (RuntimeException broken) {
        postpone();
        throw broken;
      }
    }
  }

  private void postpone() {
    notBefore = journal.next() + config.checkpointBytes() / 4;
  }

  private void compactOlderHalf() {
    long first = journal.first();
    // Computed before the table is scanned, so any append that the scan misses lies after the cut.
    long cut = first + (journal.next() - first) / 2;
    checkpoint(cut, Room.NORMAL);
  }

  private void reclaimOldestSegment() {
    int segmentBytes = config.wal().segmentBytes();
    long cut = Math.min(journal.next(), journal.first() + segmentBytes);
    long needed = 0;
    for (Entry entry : table.all()) {
      synchronized (entry.lock) {
        needed += hasRecordsBefore(entry, cut) ? entry.bytes() : 0;
      }
    }
    if (needed > segmentBytes / 8) {
      LOGGER.warn("log full and nothing to give back needed={} of={}", needed, segmentBytes);
      return;
    }
    checkpoint(cut, Room.RESERVE);
  }

  /**
   * Copies the transactions that have records before {@code cut}, then deletes the segments before
   * it.
   */
  private void checkpoint(long cut, Room room) {
    carryBefore(cut, room);
    if (stopped) {
      return;
    }
    Epoch newest = epochs.newest();
    int type = newest.equals(Epoch.NONE) ? Journal.TIME : Journal.EPOCH;
    long end = journal.mark(type, newest.number(), clock.reading(), newest.owner());
    // The mark preserves the epoch and the time across the truncation. It follows all the copies,
    // so once it is durable, they are too.
    journal.requireDurable(end);
    journal.truncateBefore(cut);
    checkpoints.incrementAndGet();
  }

  private void carryBefore(long cut, Room room) {
    long unconfirmed = 0;
    for (Entry entry : table.all()) {
      if (stopped) {
        return;
      }
      long bytes = 0;
      synchronized (entry.lock) {
        if (hasRecordsBefore(entry, cut)) {
          bytes = table.carry(entry, room);
        }
      }
      carriedBytes.addAndGet(bytes);
      unconfirmed += bytes;
      if (unconfirmed > strideBytes) {
        journal.requireDurable(journal.next());
        unconfirmed = 0;
      }
    }
  }

  private static boolean hasRecordsBefore(Entry entry, long cut) {
    return !entry.isEmpty() && !entry.isForgotten() && entry.oldest() < cut;
  }

  /** Prevents further checkpoints, and waits for a running one to stop. */
  void stop() {
    stopped = true;
    synchronized (working) {
      scheduled.set(true);
    }
  }

  long checkpoints() {
    return checkpoints.get();
  }

  long carriedBytes() {
    return carriedBytes.get();
  }
}
