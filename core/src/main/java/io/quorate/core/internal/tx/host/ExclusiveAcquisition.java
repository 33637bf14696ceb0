package io.quorate.core.internal.tx.host;

import io.quorate.core.internal.tx.ownership.SharedEpoch;
import io.quorate.core.internal.tx.ownership.Tenure;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.log.EpochHeldException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Acquires the whole log, for {@code open} and {@code join}.
 *
 * @param timeout how long to wait for another owner's lease to expire
 */
record ExclusiveAcquisition(Duration timeout) implements Acquisition {
  private static final long DELAY_NANOS_MIN = Duration.ofMillis(1).toNanos();
  private static final long DELAY_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  @Override
  public Tenure acquire(Tenure.Setup setup) throws EpochHeldException {
    Ticker ticker = setup.scheduler().ticker();
    long deadline = ticker.nanos() + timeout.toNanos();
    while (true) {
      try {
        return Tenure.acquire(setup);
      } catch (EpochHeldException held) {
        if (SharedEpoch.isHeldHere(held, setup.config())) {
          throw new EpochHeldException(
              "the log (which the coordinators of this JVM must open through one log"
                  + " object, unless each has its own shard)",
              held.holder(),
              held.remaining());
        }
        long left = deadline - ticker.nanos();
        if (left <= 0 || Thread.currentThread().isInterrupted()) {
          throw held;
        }
        long remaining = TimeUnit.NANOSECONDS.convert(held.remaining());
        LockSupport.parkNanos(
            Math.min(left, Math.clamp(remaining, DELAY_NANOS_MIN, DELAY_NANOS_MAX)));
      }
    }
  }
}
