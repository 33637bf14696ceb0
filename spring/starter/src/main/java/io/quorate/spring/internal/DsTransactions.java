package io.quorate.spring.internal;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Detects dynamic-datasource's {@code @DSTransactional}, which bypasses Spring's transaction
 * managers. Thread-safe.
 */
public final class DsTransactions {
  private final @Nullable Method currentId = findCurrentId();

  private static @Nullable Method findCurrentId() {
    try {
      return ClassUtils.forName("com.baomidou.dynamic.datasource.tx.TransactionContext", null)
          .getMethod("getXID");
    } catch (ReflectiveOperationException | LinkageError absent) {
      return null;
    }
  }

  /** Returns whether the calling thread is inside such a transaction. */
  public boolean isActive() {
    return currentId != null && ReflectionUtils.invokeMethod(currentId, null) != null;
  }
}
