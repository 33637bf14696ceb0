package io.quorate.resilience;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import java.nio.channels.ClosedByInterruptException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Reads exceptions and their causes. */
final class Failures {
  /** A chain of causes may be a cycle. */
  private static final int CAUSES_MAX = 16;

  /** gRPC's trailer for the delay before a retry. Any other value than a delay forbids retries. */
  static final Metadata.Key<String> PUSHBACK =
      Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);

  private Failures() {}

  /** Returns the exception followed by its causes. */
  static List<Throwable> chain(Throwable failure) {
    List<Throwable> chain = new ArrayList<>();
    for (Throwable each = failure;
        each != null && chain.size() < CAUSES_MAX;
        each = each.getCause()) {
      chain.add(each);
    }
    return chain;
  }

  /** Removes the wrapper that a future adds. */
  static Throwable unwrap(Throwable failure) {
    boolean isWrapper =
        failure instanceof CompletionException || failure instanceof ExecutionException;
    return isWrapper && failure.getCause() != null ? failure.getCause() : failure;
  }

  /** Returns the gRPC status of this exception itself, or null. */
  static @Nullable Status status(Throwable failure) {
    return switch (failure) {
      case StatusRuntimeException e -> e.getStatus();
      case StatusException e -> e.getStatus();
      default -> null;
    };
  }

  /** Returns the pushback trailer of the exception or of a cause, or null. */
  static @Nullable String pushback(Throwable failure) {
    for (Throwable each : chain(failure)) {
      if (status(each) != null) {
        Metadata trailers = Status.trailersFromThrowable(each);
        return trailers == null ? null : trailers.get(PUSHBACK);
      }
    }
    return null;
  }

  /** Returns the pushback in milliseconds, or -1 if it forbids retries. */
  static long pushbackMillis(String pushback) {
    try {
      return Math.max(-1, Long.parseLong(pushback));
    } catch (NumberFormatException malformed) {
      return -1;
    }
  }

  /** Returns whether the caller cancelled or interrupted the attempt. */
  static boolean isCancellation(Throwable failure) {
    return chain(failure).stream()
        .anyMatch(each -> {
          Status status = status(each);
          return each instanceof InterruptedException
              || each instanceof ClosedByInterruptException
              || each instanceof CancellationException
              || (status != null && status.getCode() == Status.Code.CANCELLED);
        });
  }

  /** Returns whether no connection could be made, so that one request was not sent. */
  static boolean isBeforeService(Throwable failure) {
    return chain(failure).stream().anyMatch(ConnectException.class::isInstance);
  }

  /** Returns the status for a gRPC caller. */
  static Status toStatus(Throwable failure) {
    return switch (failure) {
      case CallRefusedException refused -> {
        boolean isLate = refused.reason() == CallRefusedException.Reason.TOO_LATE;
        yield (isLate ? Status.DEADLINE_EXCEEDED : Status.UNAVAILABLE)
            .withDescription(refused.getMessage())
            .withCause(refused);
      }
      case CallTimeoutException late ->
          Status.DEADLINE_EXCEEDED.withDescription(late.getMessage()).withCause(late);
      case CancellationException cancelled ->
          Status.CANCELLED.withDescription("cancelled by the caller").withCause(cancelled);
      default -> Status.fromThrowable(failure);
    };
  }
}
