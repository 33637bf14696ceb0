package io.quorate.resilience;

import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Arrays;

/**
 * Added as a suppressed exception to a failure that a policy has stopped retrying. Enclosing
 * policies do not retry it either: three layers with three attempts each would make 27 calls.
 */
final class GivenUpException extends Exception {
  private static final long serialVersionUID = 1;

  private GivenUpException(String policy, int attempts) {
    super("%s gave up after %d attempts".formatted(policy, attempts), null, false, false);
  }

  /** Returns trailers that ask a gRPC client not to retry. */
  static Metadata trailers() {
    Metadata trailers = new Metadata();
    trailers.put(Failures.PUSHBACK, "-1");
    return trailers;
  }

  static void mark(Throwable failure, String policy, int attempts) {
    if (!isIn(failure)) {
      failure.addSuppressed(new GivenUpException(policy, attempts));
      Metadata trailers = Status.trailersFromThrowable(failure);
      // Reaches this process's own clients if it passes the failure on. A delay from the server is
      // kept, because a client with a later deadline can still use it.
      if (trailers != null && !trailers.containsKey(Failures.PUSHBACK)) {
        trailers.put(Failures.PUSHBACK, "-1");
      }
    }
  }

  static boolean isIn(Throwable failure) {
    String pushback = Failures.pushback(failure);
    return (pushback != null && Failures.pushbackMillis(pushback) < 0)
        || Failures.chain(failure).stream()
            .flatMap(each -> Arrays.stream(each.getSuppressed()))
            .anyMatch(GivenUpException.class::isInstance);
  }
}
