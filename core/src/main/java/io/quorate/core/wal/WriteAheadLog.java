package io.quorate.core.wal;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An append-only write-ahead log with group commit. It stores opaque records in a directory that
 * one process owns exclusively.
 *
 * <p><b>Positions.</b> A position is a boundary between records, given as a byte offset from the
 * beginning of the log. Positions only increase, even across restarts. An append returns the
 * <em>end</em> position of its record. The record is durable once {@link #durablePosition} reaches
 * that position, and replaying from that position delivers the records that follow it.
 *
 * <p><b>Durability.</b> An append only queues its record; {@link #awaitDurable} waits until
 * everything before a position has been fsynced. A record appended with {@code forced = true} is
 * fsynced as soon as possible, together with all other records that were queued during the previous
 * fsync. Any other record is <em>lazy</em>: it is written with the next forced record, or after
 * {@link WalConfig#idleAfter} at the latest. After a crash, the log contains a prefix of the
 * appended records that includes every durable one.
 *
 * <p><b>Corruption.</b> A batch that a crash interrupted is truncated when the log is opened.
 * Unreadable data that was, or may have been, durable is never truncated: {@link #open} either
 * fails or lists it in {@link #recovery}.
 *
 * <p><b>Errors.</b> After the first failed write or fsync, the log rejects all appends with {@link
 * WalPoisonedException}. A full disk is detected before a write fails, and is reported as {@link
 * WalFullException}.
 *
 * <p><b>Threads.</b> All methods may be called concurrently from platform or virtual threads. An
 * interrupt never aborts a call, and the interrupt status is preserved.
 *
 * <pre>{@code
 * try (WriteAheadLog log = WriteAheadLog.open(Path.of("data/log"), WalConfig.defaults())) {
 *   log.replay(log.firstPosition(), record -> apply(record));
 *   long position = log.append(TYPE_ORDER, 0, orderId, 0, bytes, true);
 *   log.awaitDurable(position);
 * }
 * }</pre>
 */
public final class WriteAheadLog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WriteAheadLog.class);
  private static final String LOCK = "owner.lock";

  private final Disk disk;
  private final WalConfig config;
  private final boolean inline;
  private final Housekeeper housekeeper;
  private final SegmentStore store;
  private final Recovery recovery;
  private final DurableGate gate;
  private final AppendQueue queue;
  private final WalWriter writer;
  private final @Nullable Thread thread;
  private final AutoCloseable ownership;
  private final Object closing = new Object();
  private boolean closed;

  private WriteAheadLog(WalOpener opening) {
    disk = opening.disk;
    config = opening.config;
    inline = opening.runtime.inline();
    housekeeper = opening.housekeeper;
    store = opening.store;
    recovery = opening.recovery();
    ownership = opening.ownership();
    long next = recovery.nextPosition();
    gate = new DurableGate(disk.describe(), next, new Completions(inline));
    Runnable prepare = this::requestSpare;
    Segment active = store.segments().getLast();
    queue =
        new AppendQueue(
            config, opening.runtime, disk.describe(), gate, active, next, opening.sealed, prepare);
    writer = new WalWriter(queue, store, gate, prepare);
    thread =
        inline ? null : Thread.ofPlatform().daemon().name("quorate-wal").unstarted(writer::run);
  }

  /**
   * Opens the log in a file system directory, creating the directory if necessary. See {@link
   * #open(Disk, WalConfig, WalRuntime)} for the exceptions.
   */
  public static WriteAheadLog open(Path directory, WalConfig config) {
    return open(new FileSystemDisk(directory), config, WalRuntime.threads());
  }

  /**
   * Opens the log on a disk and runs crash recovery, which reads the whole log once.
   *
   * @throws WalUnavailableException if the path is not a writable directory, or the storage fails
   * @throws WalOwnedException if the log is already open
   * @throws WalFormatException if a newer release wrote the log
   * @throws WalCorruptException if acknowledged records are, or may be, lost and the policy is
   *     {@link WalConfig.OnRot#REFUSE}
   * @throws WalFullException if there is no space for the first segment of a new log
   */
  public static WriteAheadLog open(Disk disk, WalConfig config, WalRuntime runtime) {
    return open(disk, config, runtime, contents -> {});
  }

  /**
   * Opens the log after the caller has validated its contents. {@code judge} inspects the log
   * before anything is modified, and throws to prevent it from opening. If {@code judge} throws, or
   * the log is corrupt or has a newer format, all files except the lock file are left unchanged.
   *
   * @param judge may read everything that {@link #replay} would deliver, but must not act on it
   *     until this method returns; may run on another thread
   * @throws RuntimeException any exception thrown by {@code judge}, or those of {@link #open(Disk,
   *     WalConfig, WalRuntime)}
   */
  public static WriteAheadLog open(
      Disk disk, WalConfig config, WalRuntime runtime, Consumer<WalContents> judge) {
    requireNonNull(disk, "disk");
    requireNonNull(config, "config");
    requireNonNull(runtime, "runtime");
    requireNonNull(judge, "judge");
    Housekeeper housekeeper = new Housekeeper(runtime.inline());
    WalOpener opening = new WalOpener(disk, config, runtime, housekeeper, judge);
    try {
      WriteAheadLog log = new WriteAheadLog(housekeeper.call(opening::open));
      log.start(opening.hasSpare);
      return log;
    } catch (Exception | Error e) {
      housekeeper.close();
      opening.abort(e);
      throw openFailure(opening, e);
    }
  }

  /**
   * Translates a failure to open the log. Errors and the exceptions of {@code judge} are not
   * wrapped.
   */
  private static RuntimeException openFailure(WalOpener opening, Throwable e) {
    if (e instanceof Error error) {
      throw error;
    }
    if (e instanceof RuntimeException known
        && (e instanceof WalException
            || e instanceof IllegalArgumentException
            || opening.isRefused())) {
      return known;
    }
    return new WalUnavailableException(
        "%s: cannot open the log: %s; check that the directory can be read and written, and open again"
            .formatted(opening.disk.describe(), e),
        e);
  }

  private void start(boolean hasSpare) {
    if (thread != null) {
      thread.start();
    }
    if (hasSpare) {
      queue.spareReady();
    } else {
      requestSpare();
    }
  }

  /**
   * Schedules the preallocation of the next segment. Never throws, so that it cannot fail an
   * append.
   */
  private void requestSpare() {
    try {
      housekeeper.execute(this::prepareSpare);
    } catch (RuntimeException | Error e) {
      refuseSpare(e);
    }
  }

  /**
   * Preallocates the next segment. Every failure is reported to the queue, because appends may be
   * waiting for the result.
   */
  private void prepareSpare() {
    try {
      if (store.prepareSpare(() -> !queue.isOpen())) {
        queue.spareReady();
      }
    } catch (WalFullException full) {
      queue.spareRefused(full);
    } catch (IOException | RuntimeException | Error e) {
      refuseSpare(e);
    }
  }

  private void refuseSpare(Throwable why) {
    LOG.warn("wal.spare.failed dir={} cause={}", disk.describe(), why.toString());
    queue.spareRefused(
        new WalFullException(disk.describe(), "cannot prepare a segment: " + why, why));
  }

  /**
   * Appends a record from a byte array, with {@link Room#NORMAL}, and returns its end position.
   *
   * @see #append(int, int, long, long, ByteBuffer, boolean, Room)
   */
  public long append(int type, int stream, long word0, long word1, byte[] payload, boolean forced) {
    return append(type, stream, word0, word1, ByteBuffer.wrap(payload), forced, Room.NORMAL);
  }

  /**
   * Appends a record with {@link Room#NORMAL} and returns its end position.
   *
   * @see #append(int, int, long, long, ByteBuffer, boolean, Room)
   */
  public long append(
      int type, int stream, long word0, long word1, ByteBuffer payload, boolean forced) {
    return append(type, stream, word0, word1, payload, forced, Room.NORMAL);
  }

  /**
   * Appends a record. Returns as soon as the record is queued, which is before it is durable.
   * Blocks while the queue is full or the next segment is still being prepared.
   *
   * @param type an application-defined record type, 0 to 255
   * @param stream an application-defined stream number, 0 to 65535
   * @param word0 an application-defined header word, which stays readable if the payload is corrupt
   * @param word1 a second header word, like {@code word0}
   * @param payload the data; its remaining bytes are copied before the call returns, and its
   *     position is not changed
   * @param forced whether to fsync the record as soon as possible
   * @param room whether the record may use the reserved space when the disk is full
   * @return the end position of the record
   * @throws IllegalArgumentException if an argument is out of range; nothing was written
   * @throws WalFullException if the disk is full; nothing was written
   * @throws WalPoisonedException if an earlier write or fsync failed; nothing was written
   * @throws WalClosedException if the log is closed; nothing was written
   */
  public long append(
      int type, int stream, long word0, long word1, ByteBuffer payload, boolean forced, Room room) {
    WalEntry.require(type, stream);
    requireRecordBytes("payload", payload.remaining());
    ByteBuffer bytes =
        payload.slice(); // A slice, because the caller may change the buffer's bounds meanwhile.
    for (; ; ) {
      long position = queue.append(type, stream, word0, word1, bytes, forced, room);
      if (position != AppendQueue.NO_ROOM) {
        return position;
      }
      writer.pump();
    }
  }

  /**
   * Appends several records atomically: they survive a crash together or not at all. They are
   * stored contiguously in one segment.
   *
   * @param entries one or more records whose total size, including headers, is at most {@link
   *     WalConfig#recordBytesMax}
   * @param forced whether to fsync the records as soon as possible
   * @param room whether the records may use the reserved space when the disk is full
   * @return the end position of the last record
   * @throws IllegalArgumentException if {@code entries} is empty or too large; nothing was written
   * @throws WalFullException if the disk is full; nothing was written
   * @throws WalPoisonedException if an earlier write or fsync failed; nothing was written
   * @throws WalClosedException if the log is closed; nothing was written
   */
  public long appendAll(List<WalEntry> entries, boolean forced, Room room) {
    if (entries.isEmpty()) {
      throw new IllegalArgumentException("entries: none (expected: at least one)");
    }
    List<WalEntry> own = entries.stream().map(WalEntry::sliced).toList();
    long bytes = 0;
    for (WalEntry entry : own) {
      requireRecordBytes("payload", entry.payload().remaining());
      bytes += Frame.bytes(entry.payload().remaining());
    }
    if (own.size() > 1) {
      requireRecordBytes("entries", bytes);
    }
    for (; ; ) {
      long position = queue.appendAll(own, (int) bytes, forced, room);
      if (position != AppendQueue.NO_ROOM) {
        return position;
      }
      writer.pump();
    }
  }

  private void requireRecordBytes(String field, long bytes) {
    if (bytes > config.recordBytesMax()) {
      throw new IllegalArgumentException(
          "%s: %d bytes (expected: <= recordBytesMax, %d)"
              .formatted(field, bytes, config.recordBytesMax()));
    }
  }

  /**
   * Returns the number of bytes that a record with a payload of this size occupies in the log,
   * which is its end position minus its start position.
   */
  public static int encodedBytes(int payloadBytes) {
    return Frame.bytes(payloadBytes);
  }

  /**
   * Blocks until everything before {@code position} is durable. Triggers an fsync if that includes
   * a lazy record.
   *
   * @param position a position returned by an append
   * @throws IllegalArgumentException if {@code position} is beyond the end of the log
   * @throws WalPoisonedException if a write or fsync failed; the record may or may not survive
   */
  public void awaitDurable(long position) {
    requestFlush(position);
    if (inline) {
      while (!gate.isOpenFor(position)) {
        writer.pump();
      }
    } else {
      gate.await(position);
    }
  }

  /**
   * Returns a future that completes when everything before {@code position} is durable. Futures
   * complete in position order. Dependent actions do not run on the writer thread, so they may
   * block.
   *
   * @throws IllegalArgumentException if {@code position} is beyond the end of the log
   */
  public CompletableFuture<Void> whenDurable(long position) {
    requestFlush(position);
    return gate.whenDurable(position);
  }

  /**
   * Invokes a callback when everything before {@code position} is durable. Intended for callbacks
   * that only wake another thread.
   *
   * @param told called once, with {@code null} on success or with the failure. It runs on the
   *     writer thread, where it delays further writes, or on the caller's thread if the result is
   *     already known. It must return quickly and must not throw
   * @throws IllegalArgumentException if {@code position} is beyond the end of the log
   */
  public void whenDurable(long position, Consumer<@Nullable WalPoisonedException> told) {
    requireNonNull(told, "told");
    requestFlush(position);
    gate.whenDurable(position, told);
  }

  private void requestFlush(long position) {
    if (position > queue.tail()) {
      throw new IllegalArgumentException(
          "position: %d (expected: <= nextPosition, %d)".formatted(position, queue.tail()));
    }
    queue.requestFlush(position);
  }

  /** Returns the position up to which the log is durable. It never decreases. */
  public long durablePosition() {
    return gate.durable();
  }

  /** Returns the position at which the next record will be appended. */
  public long nextPosition() {
    return queue.tail();
  }

  /** Returns the oldest retained position. Everything before it has been truncated. */
  public long firstPosition() {
    return store.segments().getFirst().first();
  }

  /**
   * Returns whether there is currently space for a {@link Room#NORMAL} append. Use it for admission
   * control before starting work; the disk can still fill up before the append. It also returns
   * {@code true} for a failed or closed log, whose state the append then reports.
   */
  public boolean hasRoom() {
    return queue.hasRoom();
  }

  /** Returns the number of fsyncs performed for records since the log was opened. */
  public long forces() {
    return writer.forces();
  }

  /** Returns the result of the crash recovery that ran when the log was opened. */
  public Recovery recovery() {
    return recovery;
  }

  /**
   * Delivers the records that start at or after {@code from} and are durable at the time of the
   * call, in order and on the caller's thread. Skips the lost ranges listed in {@link #recovery}.
   *
   * @param from the position to start from; at least {@link #firstPosition}
   * @return the end position of the last record delivered, or the end of the replayed range if the
   *     visitor never stopped the replay
   * @throws IllegalArgumentException if {@code from} has been truncated or is beyond the end of the
   *     log
   * @throws WalCorruptException if a record has become unreadable since the log was opened; the
   *     records before it were delivered
   * @throws WalUnavailableException if reading failed, or the segment was truncated concurrently
   */
  public long replay(long from, WalVisitor visitor) {
    requireNonNull(visitor, "visitor");
    long limit = gate.durable();
    List<Segment> segments = store.segments();
    long first = segments.getFirst().first();
    Require.within("from", from, first, limit);
    try {
      return new Replay(disk, recovery.lost(), limit).run(segments, from, visitor);
    } catch (IOException e) {
      throw new WalUnavailableException(
          "%s: cannot replay from %d: %s; check that the segment files can be read"
              .formatted(disk.describe(), from, e),
          e);
    }
  }

  /**
   * Deletes the segments that lie entirely before {@code position}, and returns when the deletion
   * is durable. Call it once their records are no longer needed. A crash during the call leaves the
   * newer segments in place.
   *
   * @return the oldest retained position
   * @throws IllegalArgumentException if {@code position} is not durable yet
   * @throws WalUnavailableException if a file could not be deleted; the log remains usable
   * @throws WalClosedException if the log is closed
   */
  public long truncateBefore(long position) {
    if (position > gate.durable()) {
      throw new IllegalArgumentException(
          "position: %d (expected: <= durablePosition, %d)".formatted(position, gate.durable()));
    }
    synchronized (closing) {
      try {
        if (closed) {
          throw new WalClosedException(disk.describe());
        }
        if (housekeeper.call(() -> store.deleteBefore(position))) {
          queue.retrySpare();
        }
      } catch (WalException e) {
        throw e;
      } catch (Exception e) {
        throw new WalUnavailableException(
            "%s: cannot truncate: %s; check that the segment files can be deleted"
                .formatted(disk.describe(), e),
            e);
      }
    }
    return firstPosition();
  }

  /**
   * Performs the pending work of an {@linkplain WalRuntime#inline(io.quorate.core.time.Ticker,
   * long) inline} log, according to its ticker. It writes and fsyncs records that a caller is
   * waiting for or that have been queued long enough, and writes a seal if the log is idle.
   *
   * @throws IllegalStateException if the log has its own writer thread
   */
  public void pump() {
    if (!inline) {
      throw new IllegalStateException(
          "pump() needs an inline runtime, but this log has its own writer thread");
    }
    writer.pump();
  }

  /**
   * Makes all appended records durable and unlocks the directory. Idempotent.
   *
   * @throws WalPoisonedException if some records are not known to be durable; the directory is
   *     still unlocked
   */
  @Override
  public void close() {
    synchronized (closing) {
      if (closed) {
        return;
      }
      closed = true;
      queue.close();
      if (thread == null) {
        writer.pump();
      } else {
        Housekeeper.join(thread);
      }
      housekeeper.close();
      release();
    }
    WalPoisonedException failure = gate.failure();
    if (failure != null && gate.durable() < queue.tail()) {
      throw failure;
    }
  }

  private void release() {
    try (ownership) {
      store.close();
    } catch (Exception e) {
      // Durability does not depend on closing, and the files and the lock are released when the
      // process exits.
      LOG.warn("wal.release.failed dir={} cause={}", disk.describe(), e.toString());
    }
  }

  static String lockName() {
    return LOCK;
  }
}
