package io.quorate.core.tx.log.file;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.wal.WalCorruptException;
import io.quorate.core.wal.WalRecord;
import io.quorate.core.wal.WalVisitor;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Rebuilds the in-memory state by replaying the write-ahead log, and validates the log without
 * modifying it.
 *
 * <p>A checkpoint truncates a record only if it has copied it into a later CARRY record, or if its
 * transaction has finished and been evicted. Any other missing record therefore indicates
 * corruption, as does an APPEND that repeats a sequence number. The log then refuses to open,
 * because a coordinator that resumed an incomplete history could contradict an earlier decision.
 */
final class Loader {
  private final String directory;
  private final int appendBytesMax;
  private final ConcurrentHashMap<TxId, Entry> entries = new ConcurrentHashMap<>();
  private final Map<TxId, ReplayedTransaction> replayed = new HashMap<>();
  private Epoch newest = Epoch.NONE;
  private Instant latest = Instant.MIN;
  private boolean closedLast;

  /** Creates a loader whose error messages name {@code directory}. */
  Loader(String directory, int appendBytesMax) {
    this.directory = directory;
    this.appendBytesMax = appendBytesMax;
  }

  /** Supplies all records of the write-ahead log, in order. */
  @FunctionalInterface
  interface Source {
    void replay(WalVisitor visitor);
  }

  /**
   * Replays the whole log. May be called only once.
   *
   * @throws LogCorruptException if acknowledged records are missing or inconsistent
   * @throws LogFormatException if a newer release wrote the log
   * @throws IllegalArgumentException if a record is larger than {@code appendBytesMax}, so that a
   *     checkpoint could not copy it
   */
  Loader load(Source source) {
    try {
      source.replay(next -> {
        apply(next);
        return true;
      });
    } catch (WalCorruptException corrupt) {
      throw new LogCorruptException(directory, "", "cannot read " + corrupt.lost(), corrupt);
    }
    assemble();
    requireOneHolderForEachLock();
    return this;
  }

  ConcurrentHashMap<TxId, Entry> entries() {
    return entries;
  }

  Epoch newest() {
    return newest;
  }

  /**
   * Returns an upper bound on the times that the log's clock returned before the restart, or {@link
   * Instant#MIN} for a new log.
   */
  Instant floor() {
    return latest.equals(Instant.MIN) || closedLast ? latest : latest.plus(LogClock.AHEAD);
  }

  private void apply(WalRecord next) {
    if (next.type() > Journal.TYPE_MAX) {
      throw new LogFormatException(
          where(next.start()), "record type", next.type(), Journal.TYPE_MAX);
    }
    if (next.payload().length > appendBytesMax) {
      throw new IllegalArgumentException(
          "wal.recordBytesMax: %d (expected: >= %d, the record at %s)"
              .formatted(appendBytesMax, next.payload().length, where(next.start())));
    }
    closedLast = next.type() == Journal.CLOSE;
    try {
      switch (next.type()) {
        case Journal.APPEND, Journal.CARRY -> applyAppends(next);
        case Journal.EPOCH, Journal.TIME, Journal.CLOSE -> applyMark(next);
        default -> throw new IllegalArgumentException("invalid record type 0");
      }
    } catch (IllegalArgumentException
        | BufferUnderflowException
        | IndexOutOfBoundsException
        | DateTimeException bad) {
      throw new LogCorruptException(directory, " at " + next.start(), "cannot decode " + next, bad);
    }
  }

  private void applyMark(WalRecord next) {
    ByteBuffer in = ByteBuffer.wrap(next.payload());
    requireVersion(in.get() & 0xFF, next.start());
    Instant time = Instant.ofEpochSecond(in.getLong(), in.getInt());
    latest = time.isAfter(latest) ? time : latest;
    if (next.type() == Journal.EPOCH && next.word0() > newest.number()) {
      byte[] owner = new byte[in.remaining()];
      in.get(owner);
      newest = new Epoch(new String(owner, US_ASCII), next.word0());
    }
  }

  private void applyAppends(WalRecord next) {
    byte[] payload = next.payload();
    ByteBuffer in = ByteBuffer.wrap(payload);
    while (in.hasRemaining()) {
      requireVersion(AppendCodec.version(in), next.start());
      int from = in.position();
      AppendCodec.Head head = AppendCodec.head(in);
      List<LogRecord> records = new ArrayList<>();
      AppendCodec.records(in, head, records::add);
      byte[] bytes =
          head.end() - from == payload.length
              ? payload
              : Arrays.copyOfRange(payload, from, head.end());
      if (records.isEmpty()) {
        throw new IllegalArgumentException("a stored batch contains no records");
      }
      latest = head.time().isAfter(latest) ? head.time() : latest;
      apply(next, bytes, head, records);
    }
  }

  private void apply(WalRecord next, byte[] bytes, AppendCodec.Head head, List<LogRecord> records) {
    TxId tx = head.tx();
    ReplayedTransaction known = replayed.get(tx);
    if (next.type() == Journal.APPEND && known != null) {
      if (head.firstSeq() == 0 && known.hasEnded()) {
        known = null; // The finished transaction was evicted, and its ID is being reused.
      } else if (known.hasEnded() || head.firstSeq() <= known.highest()) {
        throw new LogCorruptException(
            directory,
            " at " + next.start(),
            "transaction %s: record %d after record %d%s"
                .formatted(
                    tx, head.firstSeq(), known.highest(), known.hasEnded() ? ", its END" : ""),
            null);
      }
    }
    if (known == null) {
      known = new ReplayedTransaction(tx, next.type() == Journal.APPEND && head.firstSeq() == 0);
      replayed.put(tx, known);
    }
    if (next.type() == Journal.CARRY && AppendCodec.hasEndedFlag(next.word1())) {
      known.markEnded();
    }
    known.apply(bytes, next.start(), next.end(), head, records);
  }

  /** Creates an entry for each complete transaction, and drops the fragments of evicted ones. */
  private void assemble() {
    replayed.forEach((tx, found) -> {
      if (found.missing() < 0) {
        entries.put(tx, found.toEntry());
      } else if (!found.mayBeIncomplete()) {
        throw new LogCorruptException(
            directory,
            "",
            "transaction %s: record %d is missing; the transaction had %d records"
                .formatted(tx, found.missing(), Math.max(found.missing(), found.highest()) + 1),
            null);
      }
    });
  }

  private void requireOneHolderForEachLock() {
    Map<String, TxId> holders = new HashMap<>();
    for (Entry entry : entries.values()) {
      for (String name : entry.locks()) {
        TxId other = holders.put(name, entry.tx);
        if (other != null) {
          throw new LogCorruptException(
              directory,
              "",
              "lock %s: held by transactions %s and %s".formatted(name, other, entry.tx),
              null);
        }
      }
    }
  }

  private void requireVersion(int version, long position) {
    if (version > AppendCodec.VERSION) {
      throw new LogFormatException(where(position), "format version", version, AppendCodec.VERSION);
    }
    if (version < 1) {
      throw new IllegalArgumentException("invalid format version " + version);
    }
  }

  String directory() {
    return directory;
  }

  private String where(long position) {
    return directory + " at " + position;
  }
}
