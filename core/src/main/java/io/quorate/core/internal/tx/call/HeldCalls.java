package io.quorate.core.internal.tx.call;

import java.util.function.Supplier;

/**
 * Lets a framework make the test runtime of sagas record a decision without making the calls that
 * follow from it. They would wait for the locks of the transaction that waits for the decision.
 */
public final class HeldCalls {
  private static final ThreadLocal<Boolean> IS_HOLDING = ThreadLocal.withInitial(() -> false);

  private HeldCalls() {}

  /** Runs an operation, whose calls are held until the saga's outcome is read or time advances. */
  public static <T> T during(Supplier<T> operation) {
    IS_HOLDING.set(true);
    try {
      return operation.get();
    } finally {
      IS_HOLDING.remove();
    }
  }

  /** Returns whether this thread must make no call. */
  public static boolean isHolding() {
    return IS_HOLDING.get();
  }
}
