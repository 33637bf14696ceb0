package io.quorate.core.internal.tx.stored;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.core.tx.log.LogRecord;
import java.util.Arrays;
import java.util.List;

/**
 * Finds out whether a saga was undone, without its definition.
 *
 * <p>Every release writes the end as the last fact of the {@code END} record, and newer ones append
 * the record's time. A saga that ends at its start has that fact in its first record instead,
 * before the tags, and its {@code END} record has no facts. An abandoned saga has no such fact.
 */
public final class StoredEnd {
  // The tags of the saga's facts.
  private static final char RESOLVED = 10;
  private static final char ENDED = 12;
  private static final char ABANDONED = 24;

  // These strings have one character for each byte.
  private static final String FAMILY = "\4" + StoredTags.FAMILY;
  private static final String UNDONE = ENDED + "\0";

  /** The format, a count of one fact, and its tag. */
  private static final String ONLY_ABANDONED = "\1\0\1" + ABANDONED;

  private static final String TIME = RESOLVED + "\0\0\0\6#trace\4\0\0\0\1#\0\0\0\5#time";

  /** The size of a record's time, including its marker. */
  public static final int TIME_BYTES = TIME.length() + Long.BYTES + Integer.BYTES;

  /** The size of a record without facts. */
  public static final int EMPTY_BYTES = 3;

  private StoredEnd() {}

  /** Returns the end fact of an undone saga: its tag, and {@code false}. */
  public static byte[] undoneFact() {
    return UNDONE.getBytes(ISO_8859_1);
  }

  /** Returns whether these are all records of an undone saga. */
  public static boolean isUndone(List<LogRecord> history) {
    return !history.isEmpty()
        && history.getLast().kind() == LogRecord.Kind.END
        && isUndone(history.getFirst().body(), history.getLast().body());
  }

  /**
   * Returns whether the bodies of a transaction's first record and of its {@code END} record belong
   * to an undone saga. Only their two ends are read, so a database can omit the middle.
   */
  public static boolean isUndone(byte[] first, byte[] end) {
    if (!has(first, 0, FAMILY) || has(end, 0, ONLY_ABANDONED)) {
      return false;
    }
    if (end.length == EMPTY_BYTES) {
      return has(first, StoredTags.offset(first) - UNDONE.length(), UNDONE);
    }
    int time = end.length - TIME_BYTES;
    return has(end, (has(end, time, TIME) ? time : end.length) - UNDONE.length(), UNDONE);
  }

  private static boolean has(byte[] body, int at, String part) {
    int to = at + part.length();
    return at >= 0
        && to <= body.length
        && Arrays.equals(body, at, to, part.getBytes(ISO_8859_1), 0, part.length());
  }
}
