package io.quorate.playground.overload;

import io.quorate.resilience.PolicyConfig;
import io.quorate.resilience.SimulatedPolicy;
import io.quorate.resilience.SimulatedPolicy.Permit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Starts calls at a rate that does not depend on their results, and retries those that time out.
 */
final class Client {
  private static final int TIMEOUT_MILLIS = 500;
  private static final int USUAL_PER_SECOND = 100;
  private static final int SURGE_PER_SECOND = 250;

  /** The library's defaults, except for the timeout of an attempt. */
  static final PolicyConfig CONFIG =
      PolicyConfig.builder().attemptTimeout(Duration.ofMillis(TIMEOUT_MILLIS)).build();

  private static final int BACKOFF_MILLIS = (int) CONFIG.backoff().toMillis();

  private record Retry(int dueMillis, int attempt) {}

  private final SimulatedPolicy policy;
  private final Consumer<Request> service;
  private final Jitter arrivals;
  private final Jitter backoffs;

  /** The requests of the last {@link #TIMEOUT_MILLIS}, oldest first. */
  private final Queue<Request> sent = new ArrayDeque<>();

  private final Queue<Retry> retries =
      new PriorityQueue<>(
          Comparator.comparingInt(Retry::dueMillis).thenComparingInt(Retry::attempt));
  private int callsPerSecond = USUAL_PER_SECOND;
  private int attemptsMax = CONFIG.attempts();
  private int nextCallMillis;
  private @Nullable RetryRule rule;

  Client(SimulatedPolicy policy, Consumer<Request> service, Jitter arrivals, Jitter backoffs) {
    this.policy = policy;
    this.service = service;
    this.arrivals = arrivals;
    this.backoffs = backoffs;
  }

  static long nanos(int millis) {
    return millis * 1_000_000L;
  }

  void switchSurge(boolean isOn) {
    callsPerSecond = isOn ? SURGE_PER_SECOND : USUAL_PER_SECOND;
  }

  /** Replaces the built-in retries. */
  void retryBy(RetryRule own) {
    rule = own;
  }

  void switchRetries(boolean isOn) {
    attemptsMax = isOn ? CONFIG.attempts() : 1;
  }

  /** Runs one millisecond, and counts its events in the sample. */
  void advance(int now, Sample sample) {
    while (!sent.isEmpty() && sent.element().sentMillis + TIMEOUT_MILLIS <= now) {
      Request request = sent.remove();
      if (request.isAwaited) {
        timeOut(request, now, sample);
      }
    }
    while (!retries.isEmpty() && retries.element().dueMillis() <= now) {
      if (trySend(retries.remove().attempt(), now)) {
        sample.retries++;
      } else {
        sample.timedOut++;
      }
    }
    if (nextCallMillis <= now) {
      int gapMillis = 1000 / callsPerSecond;
      nextCallMillis = now + arrivals.between(gapMillis / 2, gapMillis * 3 / 2);
      if (rule != null) {
        rule.onCall();
      }
      if (trySend(1, now)) {
        sample.firstAttempts++;
      } else {
        sample.rejected++;
      }
    }
  }

  private boolean trySend(int attempt, int now) {
    Permit permit = policy.tryBegin(attempt > 1, nanos(now));
    if (permit == null) {
      return false;
    }
    Request request = new Request(attempt, now, permit);
    sent.add(request);
    service.accept(request);
    return true;
  }

  private void timeOut(Request request, int now, Sample sample) {
    request.isAwaited = false;
    request.permit.timedOut(nanos(now));
    if (rule != null) {
      rule.onTimeout(request.attempt)
          .ifPresent(backoff -> retries.add(new Retry(now + backoff, request.attempt + 1)));
    } else if (request.attempt < attemptsMax && policy.tryRetry(nanos(now))) {
      int backoff = backoffs.between(0, BACKOFF_MILLIS << (request.attempt - 1));
      retries.add(new Retry(now + backoff, request.attempt + 1));
    } else {
      sample.timedOut++;
    }
  }

  /** Receives the response to a request. */
  void receive(Request request, int now, Sample sample) {
    if (request.isAwaited) {
      request.isAwaited = false;
      request.permit.succeeded(nanos(now));
      sample.succeeded++;
    } else {
      sample.wasted++;
    }
  }

  int callsPerSecond() {
    return callsPerSecond;
  }

  int inFlight() {
    return (int) sent.stream().filter(request -> request.isAwaited).count();
  }
}
