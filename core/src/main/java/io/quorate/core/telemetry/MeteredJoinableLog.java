package io.quorate.core.telemetry;

import io.quorate.core.time.Ticker;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.SequenceConflictException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/** A {@link MeteredLog} that also delegates the methods of {@link JoinableLog}. */
final class MeteredJoinableLog extends MeteredLog implements JoinableLog {
  private final JoinableLog log;
  private final TxMetrics metrics;
  private final Ticker ticker;

  MeteredJoinableLog(JoinableLog log, TxMetrics metrics, Ticker ticker) {
    super(log, metrics, ticker);
    this.log = log;
    this.metrics = metrics;
    this.ticker = ticker;
  }

  @Override
  public void append(Connection callersTransaction, LogRecord begin)
      throws SQLException, SequenceConflictException {
    log.append(callersTransaction, begin);
  }

  @Override
  public void append(Connection coordinatorsTransaction, Epoch epoch, LogRecord begin)
      throws SQLException, FencedException, SequenceConflictException {
    log.append(coordinatorsTransaction, epoch, begin);
  }

  @Override
  public void submit(LogRecord begin) throws SequenceConflictException {
    long start = ticker.nanos();
    Throwable failure = null;
    try {
      log.submit(begin);
    } catch (Throwable thrown) {
      failure = thrown;
      throw thrown;
    } finally {
      metrics.appended(true, ticker.nanos() - start, failure);
    }
  }

  @Override
  public List<LogRecord> readWithin(Connection callersTransaction, TxId tx) throws SQLException {
    return log.readWithin(callersTransaction, tx);
  }

  @Override
  public boolean borrowsFrom(DataSource pool) {
    return log.borrowsFrom(pool);
  }
}
