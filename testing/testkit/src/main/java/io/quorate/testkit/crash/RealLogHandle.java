package io.quorate.testkit.crash;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.testkit.log.LogHome;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A handle on a log with real storage. Such a log loses {@code LAZY} records nondeterministically
 * in a crash, so all records are written as {@code FORCED} to keep runs reproducible.
 */
final class RealLogHandle implements LogHandle {
  private static final AtomicLong RUNS = new AtomicLong();

  private final LogHome home;
  private final String prefix;
  private final TransactionLog log;

  /** The logs that this run has open, including those of paused processes. */
  private final List<TransactionLog> open;

  private RealLogHandle(LogHome home, String prefix, List<TransactionLog> open) {
    this.home = home;
    this.prefix = prefix;
    this.open = open;
    try {
      this.log = home.open();
    } catch (Exception broken) {
      throw new IllegalStateException("LogHome.open failed", broken);
    }
    open.add(log);
  }

  /**
   * Opens the log for the first process of a run, with an ID prefix that no earlier run has used.
   */
  static RealLogHandle in(LogHome home) {
    return new RealLogHandle(home, "run-" + RUNS.incrementAndGet() + "/tx-", new ArrayList<>());
  }

  @Override
  public TransactionLog log() {
    return log;
  }

  @Override
  public String prefix() {
    return prefix;
  }

  @Override
  public int volatileAppends() {
    return 0;
  }

  @Override
  public List<LogRecord> toWrite(List<LogRecord> records) {
    return records.stream()
        .map(record ->
            new LogRecord(
                record.tx(),
                record.seq(),
                record.kind(),
                LogRecord.Force.FORCED,
                record.due(),
                record.locks(),
                record.body()))
        .toList();
  }

  @Override
  public LogHandle crash(int kept) {
    kill(log);
    return new RealLogHandle(home, prefix, open);
  }

  @Override
  public LogHandle pause() {
    return new RealLogHandle(home, prefix, open);
  }

  @Override
  public Set<String> locks(TxId tx) {
    return Set.of();
  }

  @Override
  public void end() {
    List.copyOf(open).forEach(this::kill);
  }

  private void kill(TransactionLog openLog) {
    open.remove(openLog);
    try {
      home.crash(openLog);
    } catch (Exception broken) {
      throw new IllegalStateException("LogHome.crash failed", broken);
    }
  }
}
