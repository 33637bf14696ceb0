package io.quorate.resilience;

import org.jspecify.annotations.Nullable;

/**
 * Supplies a substitute result, such as a cached value, when a service is unavailable; see {@link
 * Policy#callOrElse}.
 *
 * @param <T> the type of the result
 */
@FunctionalInterface
public interface Fallback<T extends @Nullable Object> {

  /**
   * Returns the substitute.
   *
   * @param reason the exception that the call would have thrown, or a {@link FailedResultException}
   * @throws Exception to fail the call after all
   */
  T apply(Exception reason) throws Exception;
}
