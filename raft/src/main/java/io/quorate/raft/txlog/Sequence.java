package io.quorate.raft.txlog;

import io.quorate.core.tx.log.LogRecord;
import java.util.List;

/** Checks the records of one append. */
final class Sequence {
  private Sequence() {}

  /**
   * Returns the records, if they are consecutive records of one transaction.
   *
   * @throws IllegalArgumentException if there are none, they are not consecutive, or a record
   *     follows an END
   */
  static List<LogRecord> require(List<LogRecord> given) {
    List<LogRecord> records = List.copyOf(given);
    if (records.isEmpty()) {
      throw new IllegalArgumentException("records: none (expected: at least one)");
    }
    LogRecord before = records.getFirst();
    for (LogRecord next : records.subList(1, records.size())) {
      if (!next.tx().equals(before.tx())
          || next.seq() != before.seq() + 1
          || before.kind() == LogRecord.Kind.END) {
        throw new IllegalArgumentException(
            ("records: %s after %s (expected: consecutive records of one transaction,"
                    + " and none after END)")
                .formatted(next, before));
      }
      before = next;
    }
    return records;
  }
}
