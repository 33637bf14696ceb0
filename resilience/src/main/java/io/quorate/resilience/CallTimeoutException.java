package io.quorate.resilience;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Thrown when a call times out. The service may or may not have processed it. */
public final class CallTimeoutException extends RuntimeException {
  private static final long serialVersionUID = 1;

  CallTimeoutException(String policy, Duration limit, @Nullable Throwable cause) {
    super("%s: no result within %d ms".formatted(policy, limit.toMillis()), cause);
  }
}
