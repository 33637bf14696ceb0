package io.quorate.labs;

import io.quorate.playground.overload.RetryRule;
import io.quorate.playground.overload.RetryTrial;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Checks that retries hide lost requests, and that they let the service recover from a slowdown.
 */
final class ResilienceLab implements RetryRule {
  private static final int BACKOFF_MILLIS_MAX = 4_000;
  private static final int SUCCESS_PERCENT = 98;

  private final RetryRule program;
  private final RetryTrial trial;
  private final Trace trace = new Trace();
  private int second;

  private ResilienceLab(RetryRule program, int seed) {
    this.program = program;
    trial = new RetryTrial(this, seed);
  }

  @Override
  public void onCall() {
    program.onCall();
  }

  @Override
  public OptionalInt onTimeout(int attempt) {
    OptionalInt backoff = program.onTimeout(attempt);
    if (backoff.orElse(0) > BACKOFF_MILLIS_MAX) {
      throw new Trace.Failure(
          List.of(),
          "backoff: %d ms (expected: at most %d, because a customer is waiting)"
              .formatted(backoff.getAsInt(), BACKOFF_MILLIS_MAX));
    }
    return backoff;
  }

  static String check(Supplier<RetryRule> programs, int seeds) {
    for (int seed = 1; seed <= seeds; seed++) {
      new ResilienceLab(programs.get(), seed).run();
    }
    return "retries hide the lost requests, and the service recovers within 15 s of a slowdown";
  }

  private void run() {
    trace.add(
        "100 calls/s; the network loses 5% of the requests; an attempt times out after 500 ms");
    trace.add("    seconds  capacity/s  requests/s  queue  succeeded");
    trace.expect(
        phase(600, false),
        "under %d%% of the calls to a healthy service succeed; lost requests need retries"
            .formatted(SUCCESS_PERCENT));
    trace.requireCorrect();
    phase(4, true);
    phase(5, false);
    phase(10, false);
    trace.expect(
        phase(30, false),
        "15 s after the slowdown has ended, under %d%% of the calls succeed. How many retries does the rule allow after ten good minutes?"
            .formatted(SUCCESS_PERCENT));
    trace.requireCorrect();
  }

  /** Returns whether enough calls have succeeded. */
  private boolean phase(int seconds, boolean isSlow) {
    RetryTrial.Period period = trial.run(seconds, isSlow);
    int percent = Math.min(100, 100 * period.succeeded() / period.calls());
    trace.add(
        "%4d to %3d  %10d  %10d  %5d  %8d%%"
            .formatted(
                second,
                second + seconds,
                period.capacityPerSecond(),
                (period.calls() + period.retries()) / seconds,
                period.queued(),
                percent));
    second += seconds;
    return percent >= SUCCESS_PERCENT;
  }
}
