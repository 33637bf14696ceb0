package io.quorate.core.wal;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A record that {@link WriteAheadLog#replay} has read.
 *
 * @param start the record's start position
 * @param end the record's end position, which its append returned; the next record starts at or
 *     after it
 * @param type the application-defined type, 0 to 255
 * @param stream the application-defined stream, 0 to 65535
 * @param word0 the first application-defined header word
 * @param word1 the second application-defined header word
 * @param forced whether the append requested an immediate fsync
 * @param payload a copy of the data, which the receiver may keep
 */
public record WalRecord(
    long start,
    long end,
    int type,
    int stream,
    long word0,
    long word1,
    boolean forced,
    byte[] payload) {

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof WalRecord that
        && start == that.start
        && end == that.end
        && type == that.type
        && stream == that.stream
        && word0 == that.word0
        && word1 == that.word1
        && forced == that.forced
        && Arrays.equals(payload, that.payload);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(start);
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%d..%d type=%d stream=%d words=%x,%x %s%dB",
        start,
        end,
        type,
        stream,
        word0,
        word1,
        forced ? "" : "lazy ",
        payload.length);
  }
}
