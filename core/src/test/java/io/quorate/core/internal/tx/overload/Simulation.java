package io.quorate.core.internal.tx.overload;

import io.quorate.core.retry.Retry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;

/**
 * Runs sagas of one step with the default timeout through {@link SlowStart}, in virtual time. Times
 * are seconds. Start the sagas, and then run it once.
 */
final class Simulation {
  static final long SEED = 7;
  static final double HANGS = 1e6;
  static final double TIMEOUT = 30;

  /** The default retry policy of a compensatable step. */
  static final Retry COMPENSATABLE =
      Retry.exponential(Duration.ofMillis(50), Duration.ofSeconds(5)).attempts(3);

  static final Retry PIVOT = COMPENSATABLE.attempts(20);

  /** The destination of a saga's calls. An attempt that it does not answer times out. */
  interface Participant {
    void receive(Attempt attempt);
  }

  /** A saga that has ended. */
  record Saga(Participant participant, double startedAt, double seconds, boolean isUndone) {}

  private record Event(double at, long number, Runnable action) {}

  final SplittableRandom random = new SplittableRandom(SEED);

  private final boolean hasRule;
  private final Retry retry;
  private final double clientTimeout;
  private final Map<Integer, Admission<Attempt>> replicas = new HashMap<>();
  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparingDouble(Event::at).thenComparingLong(Event::number));
  private final List<Saga> ended = new ArrayList<>();
  private int started;
  private double now;
  private long scheduled;
  private boolean wasLimited;

  Simulation(boolean hasRule, Retry retry, double clientTimeout) {
    this.hasRule = hasRule;
    this.retry = retry;
    this.clientTimeout = clientTimeout;
  }

  static long nanos(double seconds) {
    return Math.round(seconds * 1e9);
  }

  void start(double at, int replica, Participant participant) {
    Admission<Attempt> rule =
        replicas.computeIfAbsent(
            replica,
            any -> new Admission<>(SlowStart.forActions(new SlowStart.Evidence(), nanos(TIMEOUT))));
    started++;
    after(at, new Attempt(rule, participant, at, 1)::begin);
  }

  /** Runs until every saga has ended, and returns them. */
  List<Saga> run() {
    while (ended.size() < started) {
      Event next = events.remove();
      now = next.at();
      next.action().run();
    }
    return ended;
  }

  double now() {
    return now;
  }

  boolean wasLimited() {
    return wasLimited;
  }

  void after(double delay, Runnable action) {
    events.add(new Event(now + delay, scheduled++, action));
  }

  final class Attempt {
    private final Admission<Attempt> rule;
    private final Participant participant;
    private final double startedAt;
    private final int number;
    private double sentAt;
    private boolean hasEnded;

    private Attempt(
        Admission<Attempt> rule, Participant participant, double startedAt, int number) {
      this.rule = rule;
      this.participant = participant;
      this.startedAt = startedAt;
      this.number = number;
    }

    boolean hasEnded() {
      return hasEnded;
    }

    void answer() {
      end(true);
    }

    private void begin() {
      // Every failure here is a timeout, so no retry is fresh.
      if (rule.admit(this, number == 1)) {
        send();
      }
    }

    private void send() {
      sentAt = now;
      after(clientTimeout, () -> end(false));
      participant.receive(this);
    }

    private void end(boolean isAnswered) {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      if (!hasRule) {
        rule.onDropped(this);
      } else if (isAnswered) {
        rule.onKnown(this, nanos(now - sentAt), nanos(now));
      } else {
        rule.onUnknown(this, nanos(now - sentAt), nanos(now));
      }
      wasLimited |= rule.slowStart().isLimited();
      for (Attempt next = rule.admitNext(); next != null; next = rule.admitNext()) {
        next.send();
      }
      if (isAnswered || !retry.allowsAfter(number)) {
        ended.add(new Saga(participant, startedAt, now - startedAt, !isAnswered));
      } else {
        double backoff = retry.pauseAfter(number, SEED + nanos(startedAt)).toNanos() / 1e9;
        after(backoff, new Attempt(rule, participant, startedAt, number + 1)::begin);
      }
    }
  }
}
