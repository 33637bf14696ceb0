package io.quorate.core.tx.log.file;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogRecord.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Reassembles the appends of one transaction during replay.
 *
 * <p>Truncation removes a prefix of the log, and a crash can cut a checkpoint's copy short. Replay
 * may therefore see an append twice, or see later appends before earlier ones. Appends that follow
 * a gap are buffered until a CARRY record fills it, and no gap may remain when the replay ends.
 *
 * <p>The exception is a finished transaction that was evicted. Any fragment of it may remain, even
 * one without the END record, in which case a flag in the CARRY record shows that it had finished.
 */
final class ReplayedTransaction {

  /** One append and its position in the write-ahead log. */
  private record Found(
      byte[] bytes, long start, long end, long epoch, Instant time, List<LogRecord> records) {}

  private final TxId tx;

  /** The appends from sequence number 0 up to the first gap. */
  private final List<Found> prefix = new ArrayList<>(4);

  /** The appends after a gap, keyed by their first sequence number. */
  private final TreeMap<Integer, Found> afterGap = new TreeMap<>();

  /** The last sequence number in {@link #prefix}, or -1 if it is empty. */
  private int prefixEnd = -1;

  /** The highest sequence found. */
  private int highest = -1;

  /**
   * Whether an END record or the flag of a CARRY record shows that the transaction has finished.
   */
  private boolean ended;

  private boolean foundEnd;

  /**
   * Whether the original first append was found, in which case no later one can have been
   * truncated.
   */
  private final boolean hasOriginalBegin;

  ReplayedTransaction(TxId tx, boolean hasOriginalBegin) {
    this.tx = tx;
    this.hasOriginalBegin = hasOriginalBegin;
  }

  /**
   * Returns whether truncation can explain missing records: the transaction has finished, and its
   * original first append is gone.
   */
  boolean mayBeIncomplete() {
    return ended && !hasOriginalBegin;
  }

  /** The highest sequence found; -1 before there is one. */
  int highest() {
    return highest;
  }

  /** Returns whether the records replayed so far show that the transaction has finished. */
  boolean hasEnded() {
    return ended;
  }

  /** Returns the first sequence number that was written but not found, or -1 if there is none. */
  int missing() {
    return afterGap.isEmpty() && ended == foundEnd ? -1 : prefixEnd + 1;
  }

  /** Records that a CARRY record flags the transaction as finished. */
  void markEnded() {
    ended = true;
  }

  /** Adds an append, and ignores a duplicate. */
  void apply(byte[] bytes, long start, long end, AppendCodec.Head head, List<LogRecord> records) {
    int first = head.firstSeq();
    LogRecord last = records.getLast();
    if (last.seq() > highest) {
      highest = last.seq();
      foundEnd = last.kind() == Kind.END;
      ended |= foundEnd;
    }
    if (first <= prefixEnd) {
      return;
    }
    Found found = new Found(bytes, start, end, head.epoch(), head.time(), records);
    if (first > prefixEnd + 1) {
      afterGap.putIfAbsent(first, found);
      return;
    }
    extendPrefix(found);
    for (Found next = afterGap.remove(prefixEnd + 1);
        next != null;
        next = afterGap.remove(prefixEnd + 1)) {
      extendPrefix(next);
    }
  }

  private void extendPrefix(Found next) {
    prefix.add(next);
    prefixEnd = next.records().getLast().seq();
  }

  /** Builds the in-memory entry. No record may be {@link #missing}. */
  Entry toEntry() {
    Entry entry = new Entry(tx);
    for (Found next : prefix) {
      entry.add(next.bytes(), next.start(), next.end(), next.epoch(), next.time(), next.records());
    }
    return entry;
  }
}
