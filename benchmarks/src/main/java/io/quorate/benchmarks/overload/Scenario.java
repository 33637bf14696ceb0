package io.quorate.benchmarks.overload;

import java.time.Duration;

/**
 * What happens to a service, beginning after {@link #CALM}. It has {@value #WORKERS} threads and
 * usually needs {@link #WORK} for a call, so it can handle {@value #CAPACITY} calls a second.
 */
public enum Scenario {
  /** Each call takes ten times as long. */
  BROWN_OUT("brown-out", "each call takes ten times as long", Duration.ofSeconds(10), 0.6, 0.6, 10),

  /** It stalls for a moment, and callers try again. */
  STALL("stall", "the service stalls for two seconds", Duration.ofSeconds(2), 0.7, 0.7, 40),

  /** More calls come than it can handle. */
  OVERLOAD(
      "overload", "three times as many calls as it can handle", Duration.ofSeconds(10), 0.6, 3, 1);

  static final int WORKERS = 10;
  static final int CAPACITY = 200;
  static final Duration WORK = Duration.ofMillis(WORKERS * 1_000 / CAPACITY);

  /** Before the trouble. */
  static final Duration CALM = Duration.ofSeconds(8);

  /** How long is watched in all. */
  static final Duration WATCHED = Duration.ofSeconds(30);

  private final String label;
  private final String title;
  private final Duration lasts;
  private final double loadBefore;
  private final double loadDuring;
  private final int slower;

  Scenario(
      String label,
      String title,
      Duration lasts,
      double loadBefore,
      double loadDuring,
      int slower) {
    this.label = label;
    this.title = title;
    this.lasts = lasts;
    this.loadBefore = loadBefore;
    this.loadDuring = loadDuring;
    this.slower = slower;
  }

  /** Names its figures and its picture. */
  String label() {
    return label;
  }

  String title() {
    return title;
  }

  Duration lasts() {
    return lasts;
  }

  private boolean isOn(long nanos) {
    return nanos >= CALM.toNanos() && nanos < CALM.plus(lasts).toNanos();
  }

  /** How many calls come in a second. */
  double load(long nanos) {
    return CAPACITY * (isOn(nanos) ? loadDuring : loadBefore);
  }

  /** How long a worker needs for a call. */
  Duration work(long nanos) {
    return isOn(nanos) ? WORK.multipliedBy(slower) : WORK;
  }

  /** How many calls can succeed in a second. */
  double possible(long nanos) {
    Duration work = work(nanos);
    return work.compareTo(Caller.ATTEMPT_TIMEOUT) > 0
        ? 0
        : Math.min(load(nanos), CAPACITY * (double) WORK.toNanos() / work.toNanos());
  }

  /** How many can succeed while it lasts. */
  double possible() {
    return possible(CALM.toNanos()) * lasts.toNanos() / 1e9;
  }
}
