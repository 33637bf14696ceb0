package io.quorate.benchmarks.overload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/** What became of all calls, by the time when they began. */
public final class TimeLine {
  /** A point of a curve. */
  static final Duration STEP = Duration.ofMillis(500);

  /** From this share of what is possible on, a service works again. */
  private static final double WORKS = 0.8;

  /** For so long: calls come at random. */
  private static final Duration OBSERVED = Duration.ofSeconds(2);

  private static final double PERCENTILE = 0.9;

  /** A call. */
  record Ended(long beganNanos, long tookNanos, boolean isCritical, boolean hasSucceeded) {}

  private final Scenario trouble;
  private final Collection<Ended> calls = new ConcurrentLinkedQueue<>();

  TimeLine(Scenario trouble) {
    this.trouble = trouble;
  }

  /** Any thread. */
  void add(Ended call) {
    calls.add(call);
  }

  private List<Ended> between(long from, long to, Predicate<Ended> which) {
    return calls.stream()
        .filter(call -> call.beganNanos >= from && call.beganNanos < to)
        .filter(which)
        .toList();
  }

  /** Successful calls in each second, for each step. */
  List<Double> goodput() {
    List<Double> points = new ArrayList<>();
    for (long at = 0; at < Scenario.WATCHED.toNanos(); at += STEP.toNanos()) {
      int succeeded = between(at, at + STEP.toNanos(), Ended::hasSucceeded).size();
      points.add(succeeded * 1e9 / STEP.toNanos());
    }
    return points;
  }

  /** After how many milliseconds nine of ten calls had an answer or a failure, for each step. */
  List<Double> latency() {
    List<Double> points = new ArrayList<>();
    for (long at = 0; at < Scenario.WATCHED.toNanos(); at += STEP.toNanos()) {
      List<Long> all =
          between(at, at + STEP.toNanos(), call -> true).stream()
              .map(Ended::tookNanos)
              .sorted()
              .toList();
      points.add(all.isEmpty() ? 0 : all.get((int) (all.size() * PERCENTILE)) / 1e6);
    }
    return points;
  }

  /** How many of the calls that could succeed during the trouble did so, in percent. */
  double succeeded() {
    long from = Scenario.CALM.toNanos();
    long to = from + trouble.lasts().toNanos();
    return Math.min(100, 100 * between(from, to, Ended::hasSucceeded).size() / trouble.possible());
  }

  /** How many critical calls succeeded during the trouble, in percent. */
  double criticalSucceeded() {
    long from = Scenario.CALM.toNanos();
    List<Ended> critical = between(from, from + trouble.lasts().toNanos(), Ended::isCritical);
    return 100.0 * critical.stream().filter(Ended::hasSucceeded).count() / critical.size();
  }

  /** After how many seconds most calls succeeded again, for good. */
  double recovery() {
    long end = Scenario.CALM.plus(trouble.lasts()).toNanos();
    double needed = WORKS * trouble.possible(end) * OBSERVED.toSeconds();
    long recovered = end;
    for (long at = end;
        at + OBSERVED.toNanos() <= Scenario.WATCHED.toNanos();
        at += STEP.toNanos()) {
      if (between(at, at + OBSERVED.toNanos(), Ended::hasSucceeded).size() < needed) {
        recovered = at + STEP.toNanos();
      }
    }
    return (recovered - end) / 1e9;
  }
}
