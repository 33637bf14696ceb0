package io.quorate.spring;

import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Warns once that an operation is not part of dynamic-datasource's {@code @DSTransactional}, which
 * bypasses Spring's transaction managers. Joining it would break the methods that start a saga and
 * then wait for it. Thread-safe.
 */
final class UnjoinedTransactions {
  private static final Logger LOG = LoggerFactory.getLogger(Sagas.class);

  private final @Nullable Method currentId = findCurrentId();
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  private static @Nullable Method findCurrentId() {
    try {
      return ClassUtils.forName("com.baomidou.dynamic.datasource.tx.TransactionContext", null)
          .getMethod("getXID");
    } catch (ReflectiveOperationException | LinkageError absent) {
      return null;
    }
  }

  /** Checks the calling thread, whose start or signal is about to commit by itself. */
  void warnIfInside(String saga) {
    if (currentId != null
        && !hasWarned.get()
        && ReflectionUtils.invokeMethod(currentId, null) != null
        && hasWarned.compareAndSet(false, true)) {
      LOG.warn(
          "start or signal does not join @DSTransactional tx={}: it takes effect even after a"
              + " rollback; use @Transactional, or SagaCoordinator's startWithin and signalWithin",
          saga);
    }
  }
}
