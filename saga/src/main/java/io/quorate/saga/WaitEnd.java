package io.quorate.saga;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;
import java.util.function.BiFunction;

/** Computes the end of a wait when the saga reaches its step. */
@FunctionalInterface
interface WaitEnd<I> {
  /**
   * An end time. For a {@code firstOf}, {@code option} names the option that expires then;
   * otherwise it is empty.
   */
  record Expiry(Instant at, String option) {}

  Expiry compute(StepContext context, I input, Instant now);

  static <I> WaitEnd<I> at(BiFunction<StepContext, I, Instant> time) {
    requireNonNull(time, "time");
    return (context, input, now) ->
        new Expiry(requireNonNull(time.apply(context, input), "null (expected: a time)"), "");
  }

  static <I> WaitEnd<I> after(BiFunction<StepContext, I, Duration> duration) {
    requireNonNull(duration, "duration");
    return (context, input, now) ->
        new Expiry(
            now.plus(requireNonNull(duration.apply(context, input), "null (expected: a duration)")),
            "");
  }
}
