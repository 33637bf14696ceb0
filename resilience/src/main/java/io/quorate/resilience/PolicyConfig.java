package io.quorate.resilience;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a {@link Policy}. Immutable. {@link #parse} reads it from text and {@link
 * #toString} writes it.
 *
 * @param timeout the timeout of a call, including all attempts; 10 s by default
 * @param attemptTimeout the timeout of one attempt; at most {@code timeout}, which is the default
 * @param attempts the maximum number of attempts; 1 to 10, 3 by default
 * @param backoff the initial backoff, which doubles with each retry and has full jitter; 50 ms by
 *     default
 * @param backoffMax the maximum backoff; 2 s by default
 * @param retryOn the failures that are retried: gRPC status codes, HTTP statuses, and simple or
 *     qualified names of exceptions, which match subclasses and causes too. By default {@code
 *     UNAVAILABLE}, which includes HTTP 502, 503 and 504, and {@code java.io.IOException}
 * @param retryBudget the retry budget, as a ratio of all calls; 0 to 1, 0.2 by default
 * @param retriesPerSecond the rate of retries that is allowed regardless of the budget, averaged
 *     over 10 s; 1 by default
 * @param hedges the maximum number of hedged attempts of a slow idempotent call, which use the
 *     retry budget; 0 to 3, 0 by default
 * @param hedgeAt the latency percentile at which a hedge starts; 0.5 to 0.999, 0.95 by default
 * @param failureRate the ratio of failures that opens the circuit breaker; 0.01 to 1, 0.5 by
 *     default
 * @param slowAfter the latency from which a call counts as slow, even while it is in flight; {@code
 *     attemptTimeout} by default
 * @param slowRate the ratio of slow calls that opens the breaker; 0.01 to 1, 0.5 by default
 * @param window the size of the breaker's sliding window, in calls; 10 to 10,000, 100 by default
 * @param windowMin the minimum number of calls before the breaker can open; 20 by default
 * @param openFirst how long the breaker first stays open. It doubles after each failed probe, and
 *     half of it is jitter; 1 s by default
 * @param openMax the longest time for which it stays open; 30 s by default
 * @param probes the number of calls that must succeed to close it; 3 by default
 * @param limitMin the lowest concurrency limit under overload; 4 by default
 * @param limitMax the concurrency limit while the service is healthy; 1,000 by default. If both are
 *     equal, the limit is fixed
 * @param streamIdle the idle timeout of a streaming gRPC call; 5 min by default
 * @param streamAge the maximum duration of a streaming call; 1 day by default
 * @param streamBuffer the bytes of its requests that are buffered for a retry until the first
 *     response; 0 to 16 MiB, 64 KiB by default
 */
public record PolicyConfig(
    Duration timeout,
    Duration attemptTimeout,
    int attempts,
    Duration backoff,
    Duration backoffMax,
    Set<String> retryOn,
    double retryBudget,
    double retriesPerSecond,
    int hedges,
    double hedgeAt,
    double failureRate,
    Duration slowAfter,
    double slowRate,
    int window,
    int windowMin,
    Duration openFirst,
    Duration openMax,
    int probes,
    int limitMin,
    int limitMax,
    Duration streamIdle,
    Duration streamAge,
    int streamBuffer) {
  private static final Duration TIMEOUT_MAX = Duration.ofDays(1);

  public PolicyConfig {
    requireWithin("timeout", timeout, Duration.ofMillis(1), TIMEOUT_MAX);
    requireWithin("attemptTimeout", attemptTimeout, Duration.ofMillis(1), timeout);
    requireWithin("attempts", attempts, 1, 10);
    requireWithin("backoff", backoff, Duration.ofMillis(1), TIMEOUT_MAX);
    requireWithin("backoffMax", backoffMax, backoff, TIMEOUT_MAX);
    retryOn = Set.copyOf(requireNonNull(retryOn, "retryOn"));
    RetryList.of(retryOn);
    requireWithin("retryBudget", retryBudget, 0, 1);
    requireWithin("retriesPerSecond", retriesPerSecond, 0, 1_000_000);
    requireWithin("hedges", hedges, 0, 3);
    requireWithin("hedgeAt", hedgeAt, 0.5, 0.999);
    requireWithin("failureRate", failureRate, 0.01, 1);
    requireWithin("slowAfter", slowAfter, Duration.ofMillis(1), TIMEOUT_MAX);
    requireWithin("slowRate", slowRate, 0.01, 1);
    requireWithin("window", window, 10, 10_000);
    requireWithin("windowMin", windowMin, 1, window);
    requireWithin("openFirst", openFirst, Duration.ofMillis(1), TIMEOUT_MAX);
    requireWithin("openMax", openMax, openFirst, TIMEOUT_MAX);
    requireWithin("probes", probes, 1, 1000);
    requireWithin("limitMin", limitMin, 1, 1_000_000);
    requireWithin("limitMax", limitMax, limitMin, 1_000_000);
    requireWithin("streamIdle", streamIdle, Duration.ofMillis(1), TIMEOUT_MAX);
    requireWithin("streamAge", streamAge, Duration.ofMillis(1), TIMEOUT_MAX);
    requireWithin("streamBuffer", streamBuffer, 0, 16 << 20);
  }

  private static void requireWithin(String name, double value, double min, double max) {
    if (!(value >= min && value <= max)) {
      throw new IllegalArgumentException(
          "%s: %s (expected: %s..%s)"
              .formatted(name, PolicyText.of(value), PolicyText.of(min), PolicyText.of(max)));
    }
  }

  private static void requireWithin(String name, Duration value, Duration min, Duration max) {
    if (requireNonNull(value, name).compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s: %s (expected: %s..%s)"
              .formatted(name, PolicyText.of(value), PolicyText.of(min), PolicyText.of(max)));
    }
  }

  /** Returns the default configuration. */
  public static PolicyConfig defaults() {
    return builder().build();
  }

  /** Returns a builder that starts from the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Parses {@code name=value} pairs with the names of the settings, separated by commas, semicolons
   * or line breaks; {@code #} starts a comment. Durations are written like {@code 200ms}, {@code
   * 1.5s} or {@code 2min}, ratios like {@code 20%} or {@code 0.2}, and sets with spaces between the
   * elements. Settings that are omitted keep their defaults.
   *
   * @throws IllegalArgumentException names the setting, its value and the rule
   */
  public static PolicyConfig parse(String text) {
    return PolicyText.parse(text);
  }

  /** Returns all settings in the format of {@link #parse}. */
  @Override
  public String toString() {
    return PolicyText.of(this);
  }

  /** Builds a configuration; settings that are not set keep their defaults. */
  public static final class Builder {
    private Duration timeout = Duration.ofSeconds(10);
    private @Nullable Duration attemptTimeout;
    private int attempts = 3;
    private Duration backoff = Duration.ofMillis(50);
    private Duration backoffMax = Duration.ofSeconds(2);
    private Set<String> retryOn = Set.of("UNAVAILABLE", "java.io.IOException");
    private double retryBudget = 0.2;
    private double retriesPerSecond = 1;
    private int hedges = 0;
    private double hedgeAt = 0.95;
    private double failureRate = 0.5;
    private @Nullable Duration slowAfter;
    private double slowRate = 0.5;
    private int window = 100;
    private int windowMin = 20;
    private Duration openFirst = Duration.ofSeconds(1);
    private Duration openMax = Duration.ofSeconds(30);
    private int probes = 3;
    private int limitMin = 4;
    private int limitMax = 1_000;
    private Duration streamIdle = Duration.ofMinutes(5);
    private Duration streamAge = TIMEOUT_MAX;
    private int streamBuffer = 64 << 10;

    private Builder() {}

    /** Sets {@link PolicyConfig#timeout()}. */
    public Builder timeout(Duration value) {
      timeout = value;
      return this;
    }

    /** Sets {@link PolicyConfig#attemptTimeout()}. */
    public Builder attemptTimeout(Duration value) {
      attemptTimeout = value;
      return this;
    }

    /** Sets {@link PolicyConfig#attempts()}. */
    public Builder attempts(int value) {
      attempts = value;
      return this;
    }

    /** Sets {@link PolicyConfig#backoff()}. */
    public Builder backoff(Duration value) {
      backoff = value;
      return this;
    }

    /** Sets {@link PolicyConfig#backoffMax()}. */
    public Builder backoffMax(Duration value) {
      backoffMax = value;
      return this;
    }

    /** Sets {@link PolicyConfig#retryOn()}. */
    public Builder retryOn(Set<String> value) {
      retryOn = value;
      return this;
    }

    /** Sets {@link PolicyConfig#retryBudget()}. */
    public Builder retryBudget(double value) {
      retryBudget = value;
      return this;
    }

    /** Sets {@link PolicyConfig#retriesPerSecond()}. */
    public Builder retriesPerSecond(double value) {
      retriesPerSecond = value;
      return this;
    }

    /** Sets {@link PolicyConfig#hedges()}. */
    public Builder hedges(int value) {
      hedges = value;
      return this;
    }

    /** Sets {@link PolicyConfig#hedgeAt()}. */
    public Builder hedgeAt(double value) {
      hedgeAt = value;
      return this;
    }

    /** Sets {@link PolicyConfig#failureRate()}. */
    public Builder failureRate(double value) {
      failureRate = value;
      return this;
    }

    /** Sets {@link PolicyConfig#slowAfter()}. */
    public Builder slowAfter(Duration value) {
      slowAfter = value;
      return this;
    }

    /** Sets {@link PolicyConfig#slowRate()}. */
    public Builder slowRate(double value) {
      slowRate = value;
      return this;
    }

    /** Sets {@link PolicyConfig#window()}. */
    public Builder window(int value) {
      window = value;
      return this;
    }

    /** Sets {@link PolicyConfig#windowMin()}. */
    public Builder windowMin(int value) {
      windowMin = value;
      return this;
    }

    /** Sets {@link PolicyConfig#openFirst()}. */
    public Builder openFirst(Duration value) {
      openFirst = value;
      return this;
    }

    /** Sets {@link PolicyConfig#openMax()}. */
    public Builder openMax(Duration value) {
      openMax = value;
      return this;
    }

    /** Sets {@link PolicyConfig#probes()}. */
    public Builder probes(int value) {
      probes = value;
      return this;
    }

    /** Sets {@link PolicyConfig#limitMin()}. */
    public Builder limitMin(int value) {
      limitMin = value;
      return this;
    }

    /** Sets {@link PolicyConfig#limitMax()}. */
    public Builder limitMax(int value) {
      limitMax = value;
      return this;
    }

    /** Sets {@link PolicyConfig#streamIdle()}. */
    public Builder streamIdle(Duration value) {
      streamIdle = value;
      return this;
    }

    /** Sets {@link PolicyConfig#streamAge()}. */
    public Builder streamAge(Duration value) {
      streamAge = value;
      return this;
    }

    /** Sets {@link PolicyConfig#streamBuffer()}. */
    public Builder streamBuffer(int value) {
      streamBuffer = value;
      return this;
    }

    /**
     * Returns the configuration.
     *
     * @throws IllegalArgumentException names the setting, its value and the rule
     */
    public PolicyConfig build() {
      Duration attempt = attemptTimeout == null ? timeout : attemptTimeout;
      return new PolicyConfig(
          timeout,
          attempt,
          attempts,
          backoff,
          backoffMax,
          retryOn,
          retryBudget,
          retriesPerSecond,
          hedges,
          hedgeAt,
          failureRate,
          slowAfter == null ? attempt : slowAfter,
          slowRate,
          window,
          windowMin,
          openFirst,
          openMax,
          probes,
          limitMin,
          limitMax,
          streamIdle,
          streamAge,
          streamBuffer);
    }
  }
}
