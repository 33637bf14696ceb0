package io.quorate.testkit.sim;

import io.quorate.core.tx.log.TransactionLog;
import io.quorate.testkit.log.LogHome;
import io.quorate.testkit.log.ScaledLogContract;
import io.quorate.testkit.seed.SeededRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;

/** The transaction log contract on the simulated log. */
final class SimTransactionLogContractTest extends ScaledLogContract {

  @Override
  protected LogHome newHome() {
    return new SimHome();
  }

  /** Shared storage in which a crash keeps a random number of volatile appends. */
  private static final class SimHome implements LogHome {
    private final AtomicReference<Instant> clock =
        new AtomicReference<>(Instant.parse("2026-01-01T00:00:00Z"));
    private final SimTransactionLog storage = SimTransactionLog.on(clock::get);
    private final SeededRandom random = new SeededRandom(1);

    @Override
    public TransactionLog open() {
      return storage.openAnother();
    }

    @Override
    public void crash(TransactionLog log) {
      SimTransactionLog crashed = (SimTransactionLog) log;
      crashed.crash(random.between(0, crashed.volatileAppends()));
    }

    @Override
    public void advance(Duration by) {
      clock.updateAndGet(now -> now.plus(by));
    }

    /** The simulation has no separate wall clock. */
    @Override
    public void jumpWallClock(Duration by) {}

    @Override
    public void close() {}
  }
}
