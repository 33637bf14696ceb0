package io.quorate.core.tx.log.file;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LockHeldException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogRecord.Kind;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.wal.Room;
import io.quorate.core.wal.WalFullException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Holds all transactions in memory and validates appends against them. An append is validated,
 * written to the journal and applied in memory under its transaction's lock. Of two appends with
 * the same sequence number only one can therefore succeed, and memory never contains a record that
 * the journal rejected.
 */
final class Table {
  /** The maximum size of the pieces into which a transaction's appends are merged. */
  private static final int PIECE_BYTES = 256 << 10;

  private final Journal journal;
  private final LogClock clock;
  private final EpochGate epochs;
  private final long liveBytesMax;
  private final int pieceBytesMax;
  private final ConcurrentHashMap<TxId, Entry> entries;
  private final LockTable locks = new LockTable();
  private final DueIndex due = new DueIndex();
  private final Retention retention;
  private final AtomicLong liveBytes = new AtomicLong();

  Table(
      Journal journal,
      LogClock clock,
      EpochGate epochs,
      FileLogConfig config,
      ConcurrentHashMap<TxId, Entry> entries,
      RetentionWarning retentionWarning) {
    this.journal = journal;
    this.clock = clock;
    this.epochs = epochs;
    this.liveBytesMax = config.liveBytesMax();
    this.pieceBytesMax = Math.min(PIECE_BYTES, config.wal().recordBytesMax());
    this.entries = entries;
    this.retention = new Retention(config, this::forget, retentionWarning);
    long newest = epochs.newest().number();
    for (Entry entry : entries.values()) {
      if (entry.hasEnded()) {
        entry.compact(pieceBytesMax);
      } else {
        locks.restore(entry.tx, entry.locks());
        entry.index(due, newest);
        liveBytes.addAndGet(entry.bytes());
      }
    }
    retention.restore(entries.values().stream().filter(Entry::hasEnded).toList(), clock.reading());
  }

  /**
   * Validates and writes an append. A rejected append changes nothing.
   *
   * @param encoded the encoding of {@code records}, whose timestamp this method sets
   * @return the end position of the append, which may not be durable yet
   * @throws WalFullException if the disk is full and the append is a BEGIN, or if the reserved
   *     space is exhausted too
   */
  long append(Epoch epoch, List<LogRecord> records, byte[] encoded)
      throws SequenceConflictException, LockHeldException, LogFullException {
    return records.getFirst().kind() == Kind.BEGIN
        ? begin(epoch, records, encoded)
        : appendToExisting(epoch, records, encoded);
  }

  private long begin(Epoch epoch, List<LogRecord> records, byte[] encoded)
      throws SequenceConflictException, LockHeldException, LogFullException {
    TxId tx = records.getFirst().tx();
    for (; ; ) {
      // The entry is published before its record is written. Otherwise a concurrent checkpoint
      // could miss it and truncate the record.
      Entry entry = entries.computeIfAbsent(tx, Entry::new);
      synchronized (entry.lock) {
        try {
          if (entry.isForgotten()) {
            continue;
          }
          if (!entry.isEmpty()) {
            throw conflict(entry, 0);
          }
          if (liveBytes.get() >= liveBytesMax) {
            throw new LogFullException(
                "transaction %s: open transactions hold %d bytes, which reaches liveBytesMax (%d); wait for some to finish, or raise the limit"
                    .formatted(tx, liveBytes.get(), liveBytesMax));
          }
          return write(entry, epoch, records, encoded, Room.NORMAL);
        } finally {
          if (entry.isEmpty() && !entry.isForgotten()) {
            entry.forget();
            entries.remove(tx, entry);
          }
        }
      }
    }
  }

  private long appendToExisting(Epoch epoch, List<LogRecord> records, byte[] encoded)
      throws SequenceConflictException, LockHeldException {
    LogRecord first = records.getFirst();
    Entry entry = entries.get(first.tx());
    if (entry == null) {
      throw new SequenceConflictException(first.tx(), first.seq(), 0);
    }
    synchronized (entry.lock) {
      if (entry.isForgotten() || entry.isEmpty()) {
        throw new SequenceConflictException(first.tx(), first.seq(), 0);
      }
      if (entry.hasEnded() || entry.seq() + 1 != first.seq()) {
        throw conflict(entry, first.seq());
      }
      return write(entry, epoch, records, encoded, Room.RESERVE);
    }
  }

  private static SequenceConflictException conflict(Entry entry, int seq) {
    return entry.hasEnded()
        ? SequenceConflictException.ended(entry.tx, seq)
        : new SequenceConflictException(entry.tx, seq, entry.seq() + 1);
  }

  /** Writes a validated append and applies it in memory. The caller holds the entry's lock. */
  private long write(Entry entry, Epoch epoch, List<LogRecord> records, byte[] encoded, Room room)
      throws LockHeldException {
    Instant now = clock.reading();
    AppendCodec.stamp(encoded, now);
    LogRecord first = records.getFirst();
    long word = AppendCodec.word(entry.tx, first.seq());
    boolean forced = isForced(records);
    LockTable.Write write = () -> journal.append(encoded, epoch.number(), word, forced, room);
    Set<String> names = names(records);
    long position = names.isEmpty() ? write.run() : locks.take(entry.tx, names, write);
    try {
      applyInMemory(entry, epoch, records, encoded, now, position);
    } catch (RuntimeException | Error e) {
      // The record is in the journal and not in memory: later appends could conflict with it.
      throw journal.broken(e);
    }
    return position;
  }

  private void applyInMemory(
      Entry entry,
      Epoch epoch,
      List<LogRecord> records,
      byte[] encoded,
      Instant now,
      long position) {
    long before = entry.isEmpty() ? 0 : entry.bytes();
    Set<String> held = entry.locks();
    long start = Journal.start(position, encoded.length);
    entry.add(encoded, start, position, epoch.number(), now, records);
    entry.index(due, epochs.newest().number());
    if (entry.hasEnded()) {
      entry.compact(pieceBytesMax);
      locks.free(names(records));
      locks.free(held);
      liveBytes.addAndGet(-before);
      retention.add(entry);
    } else {
      liveBytes.addAndGet(entry.bytes() - before);
    }
  }

  static boolean isForced(List<LogRecord> records) {
    for (LogRecord next : records) {
      if (next.force() == LogRecord.Force.FORCED) {
        return true;
      }
    }
    return false;
  }

  private static Set<String> names(List<LogRecord> records) {
    Set<String> names = Set.of();
    for (LogRecord next : records) {
      if (names.isEmpty()) {
        names = next.locks();
      } else if (!next.locks().isEmpty()) {
        names = new HashSet<>(names);
        names.addAll(next.locks());
      }
    }
    return names;
  }

  /**
   * Copies a whole transaction to the end of the log, as CARRY records. The caller holds the
   * entry's lock.
   *
   * <p>Replay may find only some of the pieces: the first ones after a crash or a full disk, or the
   * last ones after a truncation. Each piece therefore flags whether the transaction has finished.
   * Without the flag, a fragment that lacks the END record would look like an open transaction, and
   * a coordinator would resume it.
   *
   * @return the number of log bytes that the copy spans
   * @throws WalFullException if the disk is full; a partial copy is harmless
   */
  long carry(Entry entry, Room room) {
    List<byte[]> pieces = entry.joined(pieceBytesMax);
    long before = entry.bytes();
    long start = -1;
    long end = -1;
    for (byte[] piece : pieces) {
      ByteBuffer in = ByteBuffer.wrap(piece);
      AppendCodec.Head head = AppendCodec.head(in);
      long word = AppendCodec.carriedWord(entry.tx, head.firstSeq(), entry.hasEnded());
      end = journal.carry(piece, head.epoch(), word, room);
      start = start < 0 ? Journal.start(end, piece.length) : start;
    }
    entry.carried(pieces, start);
    if (!entry.hasEnded()) {
      liveBytes.addAndGet(entry.bytes() - before);
    }
    return end - start;
  }

  /**
   * Returns a transaction's entry, or null. The caller must check under its lock that it is neither
   * evicted nor empty.
   */
  @Nullable Entry get(TxId tx) {
    return entries.get(tx);
  }

  /** Returns a weakly consistent view of all entries, which may include evicted and empty ones. */
  Collection<Entry> all() {
    return entries.values();
  }

  DueIndex due() {
    return due;
  }

  /**
   * Makes the transactions that older epochs were running due for recovery. No append may be in
   * flight.
   */
  void handOver(long newest) {
    for (Entry entry : entries.values()) {
      synchronized (entry.lock) {
        if (!entry.isEmpty()) {
          entry.index(due, newest);
        }
      }
    }
  }

  /** Evicts finished transactions that have expired or exceed the size limit. */
  void forgetEnded() {
    retention.trim(clock.reading());
  }

  private void forget(Entry entry) {
    synchronized (entry.lock) {
      entry.forget();
      entries.remove(entry.tx, entry);
    }
  }

  /** Returns the memory used by unfinished transactions, in bytes. */
  long liveBytes() {
    return liveBytes.get();
  }

  /** Returns the memory used by finished transactions, in bytes. */
  long retainedBytes() {
    return retention.bytes();
  }

  /** Returns the number of transactions in memory. */
  int size() {
    return entries.size();
  }

  /** Returns the number of finished transactions in memory. */
  int ended() {
    return retention.size();
  }
}
