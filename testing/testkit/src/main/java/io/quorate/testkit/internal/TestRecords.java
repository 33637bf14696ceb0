package io.quorate.testkit.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogRecord.Force;
import io.quorate.core.tx.log.LogRecord.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Factory methods for log records in tests. */
public final class TestRecords {
  private TestRecords() {}

  /** Returns a transaction ID for the given string. */
  public static TxId tx(String id) {
    return new TxId(id);
  }

  /** Returns a {@code FORCED} BEGIN record without a due time or locks. */
  public static LogRecord begin(TxId tx) {
    return record(tx, 0, Kind.BEGIN);
  }

  /** Returns a {@code FORCED} STEP record without a due time or locks. */
  public static LogRecord step(TxId tx, int seq) {
    return record(tx, seq, Kind.STEP);
  }

  /** Returns a {@code FORCED} END record without a due time or locks. */
  public static LogRecord end(TxId tx, int seq) {
    return record(tx, seq, Kind.END);
  }

  /**
   * Returns a {@code FORCED} record without a due time or locks, whose body names its kind and
   * sequence number.
   */
  public static LogRecord record(TxId tx, int seq, Kind kind) {
    return new LogRecord(
        tx, seq, kind, Force.FORCED, null, Set.of(), (kind + "-" + seq).getBytes(US_ASCII));
  }

  /** Returns a BEGIN record followed by {@code steps} STEP records. */
  public static List<LogRecord> beginAndSteps(TxId tx, int steps) {
    List<LogRecord> records = new ArrayList<>(List.of(begin(tx)));
    for (int seq = 1; seq <= steps; seq++) {
      records.add(step(tx, seq));
    }
    return records;
  }

  /** Returns a copy of the record with {@code LAZY} durability. */
  public static LogRecord lazy(LogRecord r) {
    return new LogRecord(r.tx(), r.seq(), r.kind(), Force.LAZY, r.due(), r.locks(), r.body());
  }

  /** Returns a copy of the record with the given due time. */
  public static LogRecord due(LogRecord r, Instant due) {
    return new LogRecord(r.tx(), r.seq(), r.kind(), r.force(), due, r.locks(), r.body());
  }

  /** Returns a copy of the record that acquires the given locks. */
  public static LogRecord locking(LogRecord r, String... locks) {
    return new LogRecord(r.tx(), r.seq(), r.kind(), r.force(), r.due(), Set.of(locks), r.body());
  }

  /** Returns a copy of the record with the given body. */
  public static LogRecord body(LogRecord r, byte[] body) {
    return new LogRecord(r.tx(), r.seq(), r.kind(), r.force(), r.due(), r.locks(), body);
  }
}
