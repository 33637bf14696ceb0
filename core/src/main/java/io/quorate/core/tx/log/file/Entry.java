package io.quorate.core.tx.log.file;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.TxHead.Status;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory state of one transaction, including its encoded appends. All fields except {@link
 * #tx} are guarded by {@link #lock}. The lock is held while a record is written, so a transaction's
 * records have the same order in memory as in the log.
 */
final class Entry {
  /** The approximate memory overhead of a transaction, in bytes, excluding its encoded appends. */
  static final int BYTES_FIXED = 512;

  private static final int BYTES_PER_PIECE = 40;

  final TxId tx;
  final Object lock = new Object();

  /** Each piece is one or more appends, in sequence. */
  private List<byte[]> pieces = new ArrayList<>(4);

  private long bytes = BYTES_FIXED;

  /** The WAL position of the oldest piece. The log must not be truncated beyond it. */
  private long oldest;

  /**
   * The WAL position that must be durable before this entry's state may be returned to a reader.
   */
  private long position;

  /** The sequence number of the last record, or -1 if there is none. */
  private int seq = -1;

  private Status status = Status.OPEN;
  private @Nullable Instant due;
  private long epoch;
  private Instant startedAt = Instant.MIN;
  private Instant changedAt = Instant.MIN;
  private Set<String> locks = Set.of();

  /** The entry's key in the due index, or null if it is not indexed. */
  private DueIndex.@Nullable Key key;

  /**
   * Whether the entry was removed from the table. A thread that looked it up earlier must not use
   * it.
   */
  private boolean forgotten;

  Entry(TxId tx) {
    this.tx = tx;
  }

  boolean isEmpty() {
    return seq < 0;
  }

  boolean hasEnded() {
    return status == Status.ENDED;
  }

  boolean isForgotten() {
    return forgotten;
  }

  void forget() {
    forgotten = true;
  }

  int seq() {
    return seq;
  }

  long oldest() {
    return oldest;
  }

  long position() {
    return position;
  }

  Instant changedAt() {
    return changedAt;
  }

  Set<String> locks() {
    return locks;
  }

  Status status() {
    return status;
  }

  /** Returns the estimated memory usage, in bytes. */
  long bytes() {
    return bytes;
  }

  TxHead head() {
    return new TxHead(tx, seq, status, due, epoch, startedAt, changedAt);
  }

  /**
   * Applies one append.
   *
   * @param start the append's start position in the write-ahead log
   * @param end its end position
   */
  void add(
      byte[] append, long start, long end, long writtenBy, Instant time, List<LogRecord> records) {
    if (isEmpty()) {
      oldest = start;
      startedAt = time;
    }
    // During replay, the copy of an early append can lie after later appends in the log.
    oldest = Math.min(oldest, start);
    position = Math.max(position, end);
    LogRecord last = records.getLast();
    pieces.add(append);
    bytes += BYTES_PER_PIECE + append.length;
    seq = last.seq();
    status = Status.after(last.kind());
    due = last.due();
    epoch = writtenBy;
    changedAt = time;
    for (LogRecord next : records) {
      hold(next.locks());
    }
    if (hasEnded()) {
      locks = Set.of();
    }
  }

  private void hold(Set<String> names) {
    if (!names.isEmpty()) {
      Set<String> more = new HashSet<>(locks);
      more.addAll(names);
      locks = more;
    }
  }

  /** Merges the pieces of a finished transaction to save memory. */
  void compact(int pieceBytesMax) {
    replacePieces(joined(pieceBytesMax));
  }

  /**
   * Returns the same bytes, merged into fewer pieces.
   *
   * @param pieceBytesMax the maximum size of a merged piece; a larger append stays on its own
   */
  List<byte[]> joined(int pieceBytesMax) {
    List<byte[]> joined = new ArrayList<>(1);
    int from = 0;
    while (from < pieces.size()) {
      int to = from + 1;
      int bytes = pieces.get(from).length;
      while (to < pieces.size() && bytes + pieces.get(to).length <= pieceBytesMax) {
        bytes += pieces.get(to++).length;
      }
      joined.add(joined(from, to, bytes));
      from = to;
    }
    return joined;
  }

  private byte[] joined(int from, int to, int bytes) {
    if (to == from + 1) {
      return pieces.get(from);
    }
    ByteBuffer all = ByteBuffer.allocate(bytes);
    pieces.subList(from, to).forEach(all::put);
    return all.array();
  }

  /** Records that a checkpoint has rewritten the pieces, beginning at position {@code start}. */
  void carried(List<byte[]> rewritten, long start) {
    replacePieces(rewritten);
    oldest = start;
  }

  private void replacePieces(List<byte[]> fewer) {
    bytes -= (long) BYTES_PER_PIECE * (pieces.size() - fewer.size());
    pieces = fewer;
  }

  /** The bytes of all appends; the arrays are shared and never change. */
  List<byte[]> pieces() {
    return List.copyOf(pieces);
  }

  /**
   * Updates the entry's key in the due index. An open transaction without a due time is due
   * immediately if its epoch is older than {@code newest}, because its coordinator has been fenced.
   */
  void index(DueIndex index, long newest) {
    DueIndex.Key wanted = key(newest);
    DueIndex.Key old = key;
    if (old != null && !old.equals(wanted)) {
      index.remove(old);
    }
    if (wanted != null && !wanted.equals(old)) {
      index.add(wanted);
    }
    key = wanted;
  }

  private DueIndex.@Nullable Key key(long newest) {
    if (status != Status.OPEN) {
      return null;
    }
    if (due != null) {
      return new DueIndex.Key(due, tx);
    }
    return epoch < newest ? new DueIndex.Key(changedAt, tx) : null;
  }

  /** Returns whether a key that was read from the due index is still current. */
  boolean isAt(DueIndex.Key seen) {
    return seen.equals(key);
  }

  @Override
  public String toString() {
    return tx + "#" + seq + " " + status;
  }
}
