package io.quorate.testkit.log;

import io.quorate.core.tx.log.TransactionLog;
import io.quorate.sagasim.log.DatabaseLink;
import io.quorate.sagasim.log.SimDatabase;
import io.quorate.sagasim.log.SimLog;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.helpers.NOPLogger;

/** The database of the saga simulator, on a clock that the test moves. */
final class SagaSimHome implements LogHome {
  private final AtomicLong nanos = new AtomicLong();
  private final List<SimLog> logs = new CopyOnWriteArrayList<>();
  final SimDatabase database =
      new SimDatabase(() -> SimWorld.ORIGIN.plusNanos(nanos.get()), tx -> {});

  @Override
  public SimLog open() {
    SimLog log = new SimLog(database, nanos::get, new DatabaseLink() {}, NOPLogger.NOP_LOGGER);
    logs.add(log);
    return log;
  }

  @Override
  public void crash(TransactionLog log) {
    ((SimLog) log).crash();
  }

  @Override
  public void advance(Duration by) {
    logs.forEach(SimLog::flush);
    nanos.addAndGet(by.toNanos());
  }

  @Override
  public void jumpWallClock(Duration by) {
    // The simulated database reads no wall clock.
  }

  @Override
  public void close() {}
}
