package io.quorate.core.wal;

import java.util.List;
import java.util.Locale;

/**
 * An unreadable range of the log that is not the result of a torn write.
 *
 * <p>Records that were appended together are lost together, so the range covers all of them.
 *
 * @param start the position at which the range starts
 * @param end the position at which reading can resume
 * @param cause whether the range is known, or only suspected, to contain acknowledged records
 * @param named the records in the range whose headers are readable, in order. Nothing is known
 *     about the rest of the range, which may or may not have contained records
 */
public record LostRange(long start, long end, Cause cause, List<Name> named) {

  /** Indicates how certain it is that acknowledged data was lost. */
  public enum Cause {
    /** The range is corrupt, and later parts of the log prove that it had been durable. */
    ROTTEN,
    /**
     * The range belongs to the last batch, which is complete on disk but damaged. It may have been
     * acknowledged.
     */
    SUSPECT
  }

  /**
   * A lost record, identified by its header.
   *
   * @param start the record's start position
   * @param end the record's end position
   * @param type the application-defined type
   * @param stream the application-defined stream
   * @param word0 the first application-defined header word
   * @param word1 the second application-defined header word
   */
  public record Name(long start, long end, int type, int stream, long word0, long word1) {}

  public LostRange {
    named = List.copyOf(named);
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT, "%s %d..%d%s", cause, start, end, named.isEmpty() ? "" : " " + named);
  }
}
