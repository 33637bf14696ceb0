package io.quorate.core.wal;

import java.util.Locale;

/**
 * One file of the log.
 *
 * @param name the file name, which encodes {@code first}
 * @param first the position of the first record, which directly follows the header block. The
 *     previous segment ends there, and was fully durable before this file received its name
 * @param bytes the size of the file
 * @param salt the seed of the record header checksums
 */
record Segment(String name, long first, int bytes, long salt) {
  private static final String SUFFIX = ".wal";
  private static final int NAME_DIGITS = 16;

  static Segment startingAt(long first, int bytes, long salt) {
    return new Segment(nameOf(first), first, bytes, salt);
  }

  static String nameOf(long first) {
    return String.format(Locale.ROOT, "%016x%s", first, SUFFIX);
  }

  static boolean isName(String file) {
    return file.length() == NAME_DIGITS + SUFFIX.length()
        && file.endsWith(SUFFIX)
        && file.chars().limit(NAME_DIGITS).allMatch(c -> Character.digit(c, 16) >= 0)
        && file.equals(file.toLowerCase(Locale.ROOT));
  }

  /** Parses the first position from a segment's file name. */
  static long firstIn(String name) {
    return Long.parseLong(name, 0, NAME_DIGITS, 16);
  }

  /** Converts a log position to a file offset. */
  long offsetOf(long position) {
    return SegmentHeader.BYTES + position - first;
  }

  /** Returns the position after the last byte of the file. */
  long limit() {
    return first + bytes - SegmentHeader.BYTES;
  }
}
