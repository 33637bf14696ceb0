package io.quorate.resilience;

import io.grpc.Status;
import io.quorate.resilience.Classification.Kind;
import io.quorate.resilience.Classification.Retry;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.UndeclaredThrowableException;
import java.net.ConnectException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Classifies attempts: by the application's classifiers first, then by the built-in rules. */
final class ClassificationRules {
  private static final Logger LOG = LoggerFactory.getLogger(Policy.class);

  static final ClassificationRules BUILT_IN = new ClassificationRules(List.of());

  /** Types that carry no meaning, so that a business error cannot be told from a failure. */
  private static final Set<Class<?>> UNSPECIFIC =
      Set.of(
          Exception.class,
          RuntimeException.class,
          IllegalStateException.class,
          CompletionException.class,
          ExecutionException.class,
          InvocationTargetException.class,
          UndeclaredThrowableException.class);

  private final List<Classifier> classifiers;

  private ClassificationRules(List<Classifier> classifiers) {
    this.classifiers = classifiers;
  }

  /** Returns rules that ask this classifier before all others. */
  ClassificationRules with(Classifier first) {
    if (classifiers.isEmpty()) {
      return new ClassificationRules(List.of(first));
    }
    List<Classifier> all = new ArrayList<>(classifiers);
    all.addFirst(first);
    return new ClassificationRules(List.copyOf(all));
  }

  Classification ofResult(@Nullable Object result) {
    Classification found = classifiers.isEmpty() ? null : custom(Collections.singletonList(result));
    if (found == null && result != null) {
      found = HttpResponses.classify(result);
    }
    return found == null ? Classification.success() : found;
  }

  Classification ofException(Throwable failure, RetryList retryOn) {
    if (failure instanceof CallRefusedException) {
      return Classification.ignored();
    }
    List<Throwable> chain = Failures.chain(failure);
    // The cause of the policy's own timeout is only the effect of its interrupt.
    Classification custom =
        custom(failure instanceof CallTimeoutException ? List.of(failure) : chain);
    if (custom != null) {
      return custom;
    }
    for (Throwable each : chain) {
      Classification found = recognize(each);
      if (found != null) {
        return found;
      }
    }
    boolean isFailure =
        chain.stream().anyMatch(ClassificationRules::isInfrastructure)
            || chain.stream().allMatch(each -> UNSPECIFIC.contains(each.getClass()))
            || retryOn.includes(failure);
    if (isFailure) {
      return Classification.failure();
    }
    return chain.stream().anyMatch(each -> StoreErrors.kindOf(each) == Kind.CALLER_ERROR)
        ? Classification.callerError()
        : Classification.UNRECOGNIZED;
  }

  private @Nullable Classification custom(List<? extends @Nullable Object> outcomes) {
    for (int i = 0; i < classifiers.size(); i++) {
      try {
        for (int j = 0; j < outcomes.size(); j++) {
          Classification found = classifiers.get(i).classify(outcomes.get(j));
          if (found != null) {
            return found;
          }
        }
      } catch (RuntimeException | Error e) {
        // The call has taken effect, so its caller must still get the outcome.
        LOG.error("resilience.classifier.failed", e);
      }
    }
    return null;
  }

  private static @Nullable Classification recognize(Throwable failure) {
    Status status = Failures.status(failure);
    if (status != null) {
      return ofStatus(status, Failures.pushback(failure));
    }
    if (failure instanceof CallRefusedException
        || failure instanceof InterruptedException
        || failure instanceof ClosedByInterruptException
        || failure instanceof CancellationException) {
      return Classification.ignored();
    }
    Classification http =
        failure instanceof IOException io ? HttpResponses.ofUrlConnection(io) : null;
    if (http != null) {
      return http;
    }
    if (failure instanceof FileNotFoundException) {
      return Classification.UNRECOGNIZED;
    }
    // Clients have no common type for timeouts, but agree on the name.
    if (failure.getClass().getName().endsWith("TimeoutException")
        || (failure instanceof InterruptedIOException && "timeout".equals(failure.getMessage()))) {
      return Failures.isBeforeService(failure) ? Classification.failure() : Classification.TIMEOUT;
    }
    return failure instanceof ConnectException
        ? Classification.failure()
        : HttpResponses.classify(failure);
  }

  /** Classifies a gRPC status other than {@code OK}. */
  static Classification ofStatus(Status status, @Nullable String pushback) {
    if (status.getCause() instanceof CallRefusedException) {
      return Classification.ignored();
    }
    Classification found =
        switch (status.getCode()) {
          case CANCELLED -> Classification.ignored();
          case DEADLINE_EXCEEDED -> Classification.TIMEOUT;
          case RESOURCE_EXHAUSTED -> Classification.overload();
          case UNAVAILABLE, INTERNAL, UNKNOWN, DATA_LOSS -> Classification.failure();
          default -> new Classification(Kind.CALLER_ERROR, Retry.IF_LISTED);
        };
    long millis = pushback == null ? -1 : Failures.pushbackMillis(pushback);
    return millis >= 0 && status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        ? found.retryAfter(Duration.ofMillis(millis))
        : found;
  }

  /** A client that tries several addresses attaches their failures as suppressed exceptions. */
  private static boolean isInfrastructure(Throwable failure) {
    return failure instanceof IOException
        || StoreErrors.kindOf(failure) == Kind.FAILURE
        || Stream.of(failure.getSuppressed()).anyMatch(ConnectException.class::isInstance);
  }
}
