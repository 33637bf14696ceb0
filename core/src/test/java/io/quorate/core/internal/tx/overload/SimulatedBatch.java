package io.quorate.core.internal.tx.overload;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;

/**
 * Sagas of one step with the default timeout and three attempts, in virtual time. Times are
 * seconds. Set the fields, and then run it once.
 */
final class SimulatedBatch {
  static final long SEED = 7;
  static final double HANGS = 1e6;

  /** The time for which a worker processes the participant's nth request. */
  interface Service {
    double seconds(int request, double now, SplittableRandom random);
  }

  private record Event(double at, long number, Runnable action) {}

  /** The arrivals per second. By default, as quickly as a log accepts starts. */
  double rate = 2_000;

  int workers = Integer.MAX_VALUE;
  double clientTimeout = 30;
  boolean dropsAbandoned;
  int replicas = 1;

  /** The number of consecutive sagas that one replica starts. */
  int burst = 1;

  int done;
  int undone;
  double seconds;

  private final int sagas;
  private final Service service;
  private final SplittableRandom random = new SplittableRandom(SEED);
  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparingDouble(Event::at).thenComparingLong(Event::number));
  private final Queue<Attempt> backlog = new ArrayDeque<>();
  private boolean hasRule;
  private double now;
  private long scheduled;
  private int requests;

  SimulatedBatch(int sagas, Service service) {
    this.sagas = sagas;
    this.service = service;
  }

  SimulatedBatch run(boolean withRule) {
    hasRule = withRule;
    for (int replica = 0; replica < replicas; replica++) {
      var rule = new SlowStart<Attempt>(new SlowStart.Evidence(), nanos(30));
      for (int saga = 0; saga < sagas; saga++) {
        if (saga / burst % replicas == replica) {
          after(saga / rate, new Attempt(rule, 1)::begin);
        }
      }
    }
    while (done + undone < sagas) {
      Event next = events.remove();
      now = next.at();
      next.action().run();
    }
    seconds = now;
    return this;
  }

  static long nanos(double seconds) {
    return Math.round(seconds * 1e9);
  }

  private void after(double delay, Runnable action) {
    events.add(new Event(now + delay, scheduled++, action));
  }

  private void serve() {
    while (workers > 0 && !backlog.isEmpty()) {
      Attempt request = backlog.remove();
      if (!(dropsAbandoned && request.hasEnded)) {
        workers--;
        after(
            service.seconds(requests++, now, random),
            () -> {
              workers++;
              request.end(true);
              serve();
            });
      }
    }
  }

  private final class Attempt {
    private final SlowStart<Attempt> rule;
    private final int number;
    private double sentAt;
    private boolean hasEnded;

    Attempt(SlowStart<Attempt> rule, int number) {
      this.rule = rule;
      this.number = number;
    }

    void begin() {
      if (rule.admit(this)) {
        send();
      }
    }

    void send() {
      sentAt = now;
      after(clientTimeout, () -> end(false));
      backlog.add(this);
      serve();
    }

    void end(boolean isAnswered) {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      if (!hasRule) {
        rule.onDropped();
      } else if (isAnswered) {
        rule.onKnown(nanos(now - sentAt), nanos(now));
      } else {
        rule.onUnknown(nanos(now - sentAt), nanos(now));
      }
      for (Attempt next = rule.admitNext(); next != null; next = rule.admitNext()) {
        next.send();
      }
      if (isAnswered) {
        done++;
      } else if (number == 3) {
        undone++;
      } else {
        after(0.05 * number, new Attempt(rule, number + 1)::begin);
      }
    }
  }
}
