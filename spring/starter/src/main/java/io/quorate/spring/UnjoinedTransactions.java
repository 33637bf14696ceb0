package io.quorate.spring;

import io.quorate.spring.internal.DsTransactions;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once that an operation is not part of dynamic-datasource's {@code @DSTransactional}, which
 * bypasses Spring's transaction managers. Joining it would break the methods that start a saga and
 * then wait for it. Thread-safe.
 */
final class UnjoinedTransactions {
  private static final Logger LOG = LoggerFactory.getLogger(Sagas.class);

  private final DsTransactions transactions = new DsTransactions();
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /** Checks the calling thread, whose start or signal is about to commit by itself. */
  void warnIfInside(String saga) {
    if (!hasWarned.get() && transactions.isActive() && hasWarned.compareAndSet(false, true)) {
      LOG.warn(
          "start or signal does not join @DSTransactional tx={}: it takes effect even after a"
              + " rollback; use @Transactional, or SagaCoordinator's startWithin and signalWithin",
          saga);
    }
  }
}
