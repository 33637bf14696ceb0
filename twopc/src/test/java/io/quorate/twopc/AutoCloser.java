package io.quorate.twopc;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Closes the resources that a test has registered, in reverse order, after the test. */
final class AutoCloser implements AfterEachCallback {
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
}
