package io.quorate.raft.internal.telemetry;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.metrics.DoubleHistogram;
import io.opentelemetry.api.metrics.ObservableLongMeasurement;
import io.quorate.core.time.Ticker;
import io.quorate.raft.RaftException;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.telemetry.RaftAttributes;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts the proposals, or the reads, of one group by outcome, and measures the duration of a
 * sample. Counting costs one addition per call; the SDK reads the sums when it collects metrics.
 * Only the first call after each tick is timed: under low load that is every call, under high load
 * about a hundred per second, independent of how calls are batched.
 */
final class OutcomeCounters {
  /** The start time of a call that is not timed. */
  static final long UNTIMED = Long.MIN_VALUE;

  /**
   * An outcome.
   *
   * @param error the reason of a failure; null for success
   */
  record Outcome(String outcome, @Nullable String error) {
    Attributes with(Attributes base) {
      AttributesBuilder all = base.toBuilder().put(RaftAttributes.OUTCOME, outcome);
      return error == null ? all.build() : all.put(RaftAttributes.ERROR_TYPE, error).build();
    }
  }

  /** The number of calls with one outcome. */
  private record Count(Attributes attributes, LongAdder number) {}

  private static final Outcome DONE = new Outcome("done", null);
  private static final Outcome SUPERSEDED = new Outcome("superseded", "superseded");
  private static final Outcome UNKNOWN = new Outcome("unknown", "unknown");
  private static final Outcome STOPPED = new Outcome("stopped", "stopped");

  private final Ticker ticker;
  private final DoubleHistogram durations;
  private final Map<Outcome, Count> counts = new ConcurrentHashMap<>();
  private final Attributes base;
  private final Count done;
  private final AtomicBoolean due = new AtomicBoolean(true);

  OutcomeCounters(Ticker ticker, DoubleHistogram durations, Attributes base) {
    this.ticker = ticker;
    this.durations = durations;
    this.base = base;
    done = new Count(DONE.with(base), new LongAdder());
  }

  private static Outcome refused(Refusal why) {
    return new Outcome("refused", why.name().toLowerCase(Locale.ROOT));
  }

  /** The outcome of a call that failed with {@code why}; null stands for success. */
  static Outcome of(@Nullable Throwable why) {
    return switch (why == null ? null : cause(why)) {
      case null -> DONE;
      case RaftException.Refused refused -> refused(refused.why());
      case RaftException.Superseded superseded -> SUPERSEDED;
      case RaftException.Unknown unknown -> UNKNOWN;
      case RaftException.Stopped stopped -> STOPPED;
      case Throwable other -> new Outcome("failed", other.getClass().getName());
    };
  }

  /** The failure of a call, without the exception that futures wrap around it. */
  static Throwable cause(Throwable why) {
    Throwable cause = why instanceof CompletionException ? why.getCause() : null;
    return cause == null ? why : cause;
  }

  /** Selects the next call for timing. */
  void tick() {
    due.set(true);
  }

  /** Records the start of a call; returns the value to pass to {@link #end}. */
  long begin() {
    return due.get() && due.compareAndSet(true, false) ? ticker.nanos() : UNTIMED;
  }

  /** Counts a completed call, and records its duration if it was sampled. */
  void end(long beganNanos, @Nullable Throwable why) {
    Count count =
        why == null
            ? done
            : counts.computeIfAbsent(
                of(why), first -> new Count(first.with(base), new LongAdder()));
    count.number.increment();
    if (beganNanos != UNTIMED) {
      durations.record((ticker.nanos() - beganNanos) / 1e9, count.attributes);
    }
  }

  /** Reports the count of each outcome that occurred. */
  void report(ObservableLongMeasurement to) {
    report(done, to);
    counts.values().forEach(each -> report(each, to));
  }

  private static void report(Count count, ObservableLongMeasurement to) {
    long number = count.number.sum();
    if (number > 0) {
      to.record(number, count.attributes);
    }
  }
}
