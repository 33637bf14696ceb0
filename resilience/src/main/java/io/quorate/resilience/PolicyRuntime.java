package io.quorate.resilience;

import static java.util.Objects.requireNonNull;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.retry.Retry;
import io.grpc.Deadline;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state that all calls of a policy share. */
final class PolicyRuntime {
  private final Environment context;

  /** Shared with other code; null if the policy has its own. */
  private final @Nullable CircuitBreaker sharedBreaker;

  /** Null if the configuration decides about retries. */
  private final @Nullable Retry sharedRetry;

  private final ResponseTimes responses;
  private volatile PolicySettings settings;

  PolicyRuntime(
      Environment context,
      PolicyConfig config,
      @Nullable CircuitBreaker sharedBreaker,
      @Nullable Retry sharedRetry) {
    this.context = context;
    this.sharedBreaker = sharedBreaker;
    this.sharedRetry = sharedRetry;
    responses = new ResponseTimes(context.ticker().nanos());
    requireNonNull(config, "config");
    settings = settings(config, budget(config), breaker(config), gate(config), percentile(config));
  }

  private PolicySettings settings(
      PolicyConfig config,
      RetryBudget budget,
      Breaker breaker,
      ConcurrencyGate gate,
      LatencyPercentile hedging) {
    return new PolicySettings(
        config,
        config.timeout().toNanos(),
        config.attemptTimeout().toNanos(),
        config.slowAfter().toNanos() + 1, // Only a longer latency is slow.
        RetryList.of(config.retryOn()),
        new io.quorate.core.retry.Retry(
            config.backoff(), config.backoffMax(), config.attempts(), 1),
        sharedRetry,
        budget,
        breaker,
        gate,
        responses,
        hedging);
  }

  private RetryBudget budget(PolicyConfig config) {
    return new RetryBudget(
        config.retryBudget(), config.retriesPerSecond(), context.ticker().nanos());
  }

  private static LatencyPercentile percentile(PolicyConfig config) {
    return new LatencyPercentile(config.hedgeAt());
  }

  private Breaker breaker(PolicyConfig config) {
    return Breaker.of(
        context.policy(), config, sharedBreaker, context.seeds().getAsLong(), context.events());
  }

  private ConcurrencyGate gate(PolicyConfig config) {
    return new ConcurrencyGate(
        config.limitMin(), config.limitMax(), context.events(), context.ticker().nanos());
  }

  /** Replaces the configuration. Each part keeps its state unless its own settings change. */
  void change(PolicyConfig next) {
    PolicySettings old = settings;
    PolicyConfig before = old.config();
    boolean isSameBudget =
        before.retryBudget() == next.retryBudget()
            && before.retriesPerSecond() == next.retriesPerSecond();
    boolean isSameBreaker = breakerSettings(before).equals(breakerSettings(next));
    boolean isSameLimit =
        before.limitMin() == next.limitMin() && before.limitMax() == next.limitMax();
    settings =
        settings(
            next,
            isSameBudget ? old.budget() : budget(next),
            isSameBreaker ? old.breaker() : breaker(next),
            isSameLimit ? old.gate() : gate(next),
            before.hedgeAt() == next.hedgeAt() ? old.hedging() : percentile(next));
    if (!isSameBreaker && sharedBreaker == null && !old.breaker().isClosed()) {
      context.events().changed(PolicyEvent.Type.BREAKER_CLOSED, "its settings have changed");
    }
    if (!isSameLimit && old.gate().isShedding()) {
      context.events().changed(PolicyEvent.Type.SHEDDING_STOPPED, "its settings have changed");
    }
  }

  private static List<Object> breakerSettings(PolicyConfig config) {
    return List.of(
        config.failureRate(),
        config.slowAfter(),
        config.slowRate(),
        config.window(),
        config.windowMin(),
        config.openFirst(),
        config.openMax(),
        config.probes(),
        config.attemptTimeout());
  }

  /**
   * See {@link Policy#callAsync}.
   *
   * @param until the caller's deadline; null if there is none
   */
  <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Supplier<? extends CompletionStage<T>> task,
      CallTraits traits,
      Importance importance,
      @Nullable Deadline until) {
    PolicySettings now = settings;
    long remaining = CallContext.remaining(now.callNanos(), until);
    return remaining <= 0
        ? CompletableFuture.failedFuture(tooLate())
        : new AsyncCall<T>(context, now, task, traits, importance, remaining).start();
  }

  private CallRefusedException tooLate() {
    return context.refuse(CallRefusedException.Reason.TOO_LATE);
  }

  /** See {@link Policy#call}. */
  <T extends @Nullable Object> T call(Callable<T> task, CallTraits traits, Importance importance)
      throws Exception {
    PolicySettings now = settings;
    if (traits.idempotent() && now.config().hedges() > 0 && !CallerContext.hasTransaction()) {
      return callHedged(task, traits, importance);
    }
    long remaining = CallContext.remaining(now.callNanos(), null);
    if (remaining <= 0) {
      throw tooLate();
    }
    return BlockingCall.run(context, now, task, traits, importance, remaining);
  }

  /** Runs each attempt on its own thread, so that several can be in flight. */
  private <T extends @Nullable Object> T callHedged(
      Callable<T> task, CallTraits traits, Importance importance) throws Exception {
    CompletableFuture<T> result = callAsync(() -> TaskThread.start(task), traits, importance, null);
    try {
      return result.get();
    } catch (InterruptedException e) {
      result.cancel(true);
      throw e;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }

  /** Sends metrics to this recipient instead of the previous one. */
  void report(CallReports next) {
    CallReports before = context.reports().getAndSet(next);
    if (before != null) {
      before.close();
    }
  }

  PolicySettings settings() {
    return settings;
  }

  Environment context() {
    return context;
  }

  String status() {
    PolicySettings now = settings;
    return String.format(
        Locale.ROOT,
        "%s: circuit breaker %s; %d calls in flight, at most %d; %.1f retries saved",
        context.policy(),
        now.breaker().describe(context.ticker().nanos()),
        now.gate().inFlight(),
        now.gate().limit(),
        now.budget().saved());
  }
}
