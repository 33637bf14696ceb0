package io.quorate.resilience;

import static java.util.Objects.requireNonNull;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the results and exceptions of an application; see {@link Policy#classify}.
 *
 * <pre>{@code
 * Policy stock =
 *     policy
 *         .classify(Classifier.of(Reply.class, r -> r.busy() ? Classification.overload() : null))
 *         .classify(Classifier.of(BackendDown.class, e -> Classification.failure().retryable()));
 * }</pre>
 *
 * <p>It must be quick, thread-safe and free of side effects: it may be called more than once for an
 * attempt.
 */
@FunctionalInterface
public interface Classifier {

  /**
   * Classifies the outcome of an attempt.
   *
   * @param outcome the result, or an exception. An exception is offered first, then each of its
   *     causes, until one is classified
   * @return null to leave the decision to the next classifier, and finally to the built-in rules
   */
  @Nullable Classification classify(@Nullable Object outcome);

  /** Returns a classifier for the results or exceptions of one type, including its subtypes. */
  static <T> Classifier of(Class<T> type, Function<? super T, @Nullable Classification> rule) {
    requireNonNull(type, "type");
    requireNonNull(rule, "rule");
    return outcome -> type.isInstance(outcome) ? rule.apply(type.cast(outcome)) : null;
  }
}
