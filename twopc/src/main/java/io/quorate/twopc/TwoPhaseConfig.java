package io.quorate.twopc;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.runtime.RuntimeConfig;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * How a coordinator works. Immutable; start from {@link #named}.
 *
 * @param name identifies the log in the ids of prepared branches: 1..24 letters, digits, '-' and
 *     '_'. Always open a log with the same name. <b>Two logs whose transactions share a database
 *     must have different names</b>; otherwise each coordinator ends the other's prepared branches
 * @param timeout how long a transaction may work before it is rolled back, unless it says
 *     otherwise; 1 s to 1 day, checked once a second. Default 1 min
 * @param answerWithin how long a commit waits for its outcome before it answers {@code Pending}; 1
 *     ms to 1 day. Default 30 s
 * @param callTimeout how long a participant may take to prepare, commit or roll back; 1 ms to 1
 *     day. Default 10 s
 * @param sweepEvery how often participants are searched for prepared branches that no coordinator
 *     is working on, to commit or roll them back; 1 s to 1 day. Default 10 s
 * @param parallel whether participants are asked all at once, each on a virtual thread, instead of
 *     one after the other. Default true: a transaction waits for the slowest disk instead of for
 *     the sum. Resources that an application enlists itself are always called one after the other
 * @param answerEarly whether a commit answers {@code Done} once all participants are prepared and
 *     the log knows them, instead of once they have committed: it waits for one fsync of the
 *     slowest disk, not for three in a row. A read right after it may still find a database without
 *     the changes; what was changed stays locked until it has them. Costs the log a second forced
 *     write (one more fsync). Where a participant is not {@link Participant#postgres}, this has no
 *     effect. Default false
 * @param runtime the settings all coordinators have
 */
public record TwoPhaseConfig(
    String name,
    Duration timeout,
    Duration answerWithin,
    Duration callTimeout,
    Duration sweepEvery,
    boolean parallel,
    boolean answerEarly,
    RuntimeConfig runtime) {
  private static final Duration DAY = Duration.ofDays(1);

  public TwoPhaseConfig {
    TxNames.requireName(requireNonNull(name, "name"));
    within("timeout", timeout, Duration.ofSeconds(1));
    within("answerWithin", answerWithin, Duration.ofMillis(1));
    within("callTimeout", callTimeout, Duration.ofMillis(1));
    within("sweepEvery", sweepEvery, Duration.ofSeconds(1));
    requireNonNull(runtime, "runtime");
  }

  static void within(String field, Duration value, Duration least) {
    requireNonNull(value, field);
    if (value.compareTo(least) < 0 || value.compareTo(DAY) > 0) {
      throw new IllegalArgumentException(
          "%s: %s (expected: %s..%s)".formatted(field, value, least, DAY));
    }
  }

  /** The defaults named at each field. */
  public static TwoPhaseConfig named(String name) {
    return new TwoPhaseConfig(
        name,
        Duration.ofMinutes(1),
        Duration.ofSeconds(30),
        Duration.ofSeconds(10),
        Duration.ofSeconds(10),
        true,
        false,
        RuntimeConfig.defaults());
  }

  /** With another {@link #timeout}. */
  public TwoPhaseConfig withTimeout(Duration value) {
    return with(copy -> copy.timeout = value);
  }

  /** With another {@link #answerWithin}. */
  public TwoPhaseConfig withAnswerWithin(Duration value) {
    return with(copy -> copy.answerWithin = value);
  }

  /** With another {@link #callTimeout}. */
  public TwoPhaseConfig withCallTimeout(Duration value) {
    return with(copy -> copy.callTimeout = value);
  }

  /** With another {@link #sweepEvery}. */
  public TwoPhaseConfig withSweepEvery(Duration value) {
    return with(copy -> copy.sweepEvery = value);
  }

  /** With another {@link #parallel}. */
  public TwoPhaseConfig withParallel(boolean value) {
    return with(copy -> copy.parallel = value);
  }

  /** With another {@link #answerEarly}. */
  public TwoPhaseConfig withAnswerEarly(boolean value) {
    return with(copy -> copy.answerEarly = value);
  }

  /** With another {@link #runtime}. */
  public TwoPhaseConfig withRuntime(RuntimeConfig value) {
    return with(copy -> copy.runtime = value);
  }

  private TwoPhaseConfig with(Consumer<Builder> change) {
    Builder copy = new Builder(this);
    change.accept(copy);
    return copy.build();
  }

  private static final class Builder {
    String name;
    Duration timeout;
    Duration answerWithin;
    Duration callTimeout;
    Duration sweepEvery;
    boolean parallel;
    boolean answerEarly;
    RuntimeConfig runtime;

    Builder(TwoPhaseConfig from) {
      name = from.name;
      timeout = from.timeout;
      answerWithin = from.answerWithin;
      callTimeout = from.callTimeout;
      sweepEvery = from.sweepEvery;
      parallel = from.parallel;
      answerEarly = from.answerEarly;
      runtime = from.runtime;
    }

    TwoPhaseConfig build() {
      return new TwoPhaseConfig(
          name, timeout, answerWithin, callTimeout, sweepEvery, parallel, answerEarly, runtime);
    }
  }
}
