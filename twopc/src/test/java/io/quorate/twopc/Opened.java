package io.quorate.twopc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** What a test has opened; closed in reverse order after it. */
final class Opened implements AfterEachCallback {
  private final List<Object> all = new ArrayList<>();

  <T> T add(T closeable) {
    all.addFirst(closeable);
    return closeable;
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    for (Object each : all) {
      ((AutoCloseable) each).close();
    }
  }

  /** The test's time-out ends a wait in vain. */
  static void until(Callable<Boolean> holds) throws Exception {
    while (!holds.call()) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      LockSupport.parkNanos(1_000_000);
    }
  }
}
