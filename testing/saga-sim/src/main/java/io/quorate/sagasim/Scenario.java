package io.quorate.sagasim;

import io.quorate.saga.Durability;
import io.quorate.testkit.seed.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The parameters of one seed. Each seed enables only some of the faults, because one kind of fault
 * can mask the consequences of another.
 *
 * @param isExclusive whether one coordinator at a time holds the log, instead of equal replicas
 * @param hasDeployments whether replicas are replaced, which can hide memory leaks
 * @param isGuarded whether calls need receipts
 * @param retention of the barrier's rows; shorter than many waits and outages
 * @param backlog the number of due sagas that no replica can run; at 64 or more, replicas have to
 *     read them page by page
 * @param lossRate the probability of each network fault, for each statement or message
 * @param badReadRate the probability that the read of one transaction fails while the log works
 * @param signalTimeout how long a step waits for a signal; sometimes longer than the fault period,
 *     so that the timeout cannot mask a lost signal
 */
record Scenario(
    int replicas,
    boolean isExclusive,
    boolean hasDeployments,
    boolean isGuarded,
    Duration retention,
    Durability durability,
    Duration signalTimeout,
    Duration deadline,
    Duration evictAfter,
    int backlog,
    double lossRate,
    double badReadRate,
    List<Occurrence> faults,
    Variations variations) {
  /** The virtual time during which sagas start and faults occur. */
  static final int FAULTY_MILLIS = 40_000;

  static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The minimum retention of a barrier, scaled down from one hour. A younger saga records no due
   * times.
   */
  static final Duration RETENTION_LEAST = Duration.ofSeconds(2);

  /** Returns whether the saga has signals, timers and requests, which need {@code EVERY_STEP}. */
  boolean hasWaits() {
    return durability == Durability.EVERY_STEP;
  }

  /** Returns whether a write of a live coordinator can fail or be lost. */
  boolean losesWrites() {
    return lossRate > 0 || faults.contains(Occurrence.FAILOVER);
  }

  static Scenario draw(Workload.Kind kind, SeededRandom random, Variations variations) {
    boolean isExclusive = random.chance(0.25);
    return new Scenario(
        random.between(2, 4),
        isExclusive,
        kind == Workload.Kind.SAGA || random.chance(0.3),
        random.chance(0.5),
        Duration.ofSeconds(random.pick(List.of(6, 12, 30))),
        random.chance(0.85) && !variations.prefersStartDurable()
            ? Durability.EVERY_STEP
            : Durability.START_DURABLE,
        Duration.ofSeconds(random.pick(List.of(3, 8, 8, 20, 150))),
        Duration.ofSeconds(random.pick(List.of(12, 600, 600))),
        Duration.ofSeconds(random.pick(List.of(1, 1, 10))),
        random.chance(0.15) ? random.between(62, 66) : 0,
        random.pick(List.of(0.0, 0.002, 0.01, 0.04)),
        random.pick(List.of(0.0, 0.02, 0.1)),
        Stream.of(Occurrence.CRASH, Occurrence.PAUSE, Occurrence.CLOCK_BEHIND, Occurrence.FAILOVER)
            .filter(fault -> random.chance(0.5))
            // The simulated log detects failovers only when replicas share it.
            .filter(fault -> !isExclusive || fault != Occurrence.FAILOVER)
            .toList(),
        variations);
  }
}
