package io.quorate.registry.grpc;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.core.time.Ticker;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The latency, success rate and calls in flight of one server, as this client observes them.
 *
 * <p>Latency and success rate are moving averages in which the previous value has the weight {@code
 * exp(-Δt / τ)}, with τ = 2 s. While calls are waiting for a response, half their mean age is a
 * lower bound of the latency, so a hanging server is detected before any call times out.
 *
 * <p>Threads update the averages without a lock. An update is occasionally lost, which does not
 * matter for an average.
 *
 * <p>Latency is the time until the response headers of a unary call. A call has failed if it ends
 * with {@code UNAVAILABLE}, {@code INTERNAL}, {@code UNKNOWN}, {@code UNIMPLEMENTED}, {@code
 * DATA_LOSS}, {@code DEADLINE_EXCEEDED} or {@code RESOURCE_EXHAUSTED} before any response headers.
 * An avoided server is due for a probe after 1 s without a call, or up to 8 s after failures.
 */
final class Load extends ClientStreamTracer.Factory {
  private static final double TAU_NANOS = 2e9;
  private static final double SUCCESS_RATE_MIN = 0.05;

  /** The minimum weight of a sample, so that simultaneous responses still count. */
  private static final double SAMPLE_WEIGHT_MIN = 0.05;

  /** Caps a sample at this multiple of the average: one GC pause does not make a server slow. */
  private static final double OUTLIER_FACTOR = 4;

  /** The delay before a probe. It doubles with each consecutive failure, up to 8 s. */
  private static final long PROBE_NANOS = 1_000_000_000L;

  private static final int DOUBLINGS_MAX = 3;

  /** Differences below this latency are noise. It also applies to a server without samples. */
  private static final double LATENCY_MIN_NANOS = 2.5e5;

  private final Ticker ticker;
  private final long beginNanos;

  /** The calls that have not ended, including streams. */
  private final AtomicInteger inFlight = new AtomicInteger();

  /** The unary calls without a response, and the sum of their start times. */
  private final AtomicInteger waiting = new AtomicInteger();

  private final AtomicLong waitingSince = new AtomicLong();

  private volatile double averageNanos;
  private volatile double successRate = 1;
  private volatile int consecutiveFailures;

  /** The number of latency samples. The first is ignored: it includes class loading. */
  private final AtomicLong samples = new AtomicLong();

  private final ClientStreamTracer.Factory streams = new Streams();

  private volatile long updatedNanos;
  private volatile long pickedNanos;

  Load(Ticker ticker) {
    this.ticker = ticker;
    beginNanos = ticker.nanos();
  }

  private long now() {
    return ticker.nanos() - beginNanos;
  }

  /** Returns the expected time until a response; always positive. */
  double latencyNanos() {
    int calls = waiting.get();
    double age = calls <= 0 ? 0 : now() - (double) waitingSince.get() / calls;
    return Math.max(LATENCY_MIN_NANOS, Math.max(averageNanos, age / 2));
  }

  /** Returns the recent ratio of successful calls; always positive. */
  double successRate() {
    return successRate;
  }

  int inFlight() {
    return inFlight.get();
  }

  /** Returns whether the most recent call failed. */
  boolean isFailing() {
    return consecutiveFailures > 0;
  }

  /** Returns whether the server has been without calls for so long that it may have recovered. */
  boolean isProbeDue() {
    return now() - pickedNanos > PROBE_NANOS << Math.min(consecutiveFailures, DOUBLINGS_MAX);
  }

  void picked() {
    pickedNanos = now();
  }

  /** Records a result, and returns its weight in the averages. */
  private double recordResult(boolean isSuccess) {
    long now = now();
    double weight =
        Math.max(SAMPLE_WEIGHT_MIN, 1 - Math.exp(-Math.max(0, now - updatedNanos) / TAU_NANOS));
    updatedNanos = now;
    consecutiveFailures = isSuccess ? 0 : Math.min(consecutiveFailures, DOUBLINGS_MAX) + 1;
    successRate = Math.max(SUCCESS_RATE_MIN, successRate * (1 - weight) + (isSuccess ? weight : 0));
    return weight;
  }

  private void recordLatency(double nanos, double weight, boolean isSuccess) {
    double average = averageNanos;
    if (!isSuccess && nanos < average) {
      return; // Failing quickly must not make a server look fast.
    }
    long earlier = samples.getAndIncrement();
    if (earlier == 1) {
      averageNanos = nanos;
    } else if (earlier > 1) {
      double sample = Math.min(nanos, OUTLIER_FACTOR * Math.max(average, LATENCY_MIN_NANOS));
      averageNanos = average + (sample - average) * Math.max(weight, 1.0 / earlier);
    }
  }

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    return new Call(true);
  }

  /** Returns the tracer for streams, whose time to the first message is not a latency. */
  ClientStreamTracer.Factory streams() {
    return streams;
  }

  private final class Streams extends ClientStreamTracer.Factory {
    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new Call(false);
    }
  }

  private static boolean isServerFailure(Status status) {
    return switch (status.getCode()) {
      case UNAVAILABLE,
          INTERNAL,
          UNKNOWN,
          UNIMPLEMENTED,
          DATA_LOSS,
          DEADLINE_EXCEEDED,
          RESOURCE_EXHAUSTED ->
          true;
      default -> false;
    };
  }

  private final class Call extends ClientStreamTracer {
    private final long begunNanos = now();
    private final AtomicBoolean hasResponse = new AtomicBoolean();

    /** Whether the time until the response is a latency sample. */
    private final boolean isTimed;

    Call(boolean isTimed) {
      this.isTimed = isTimed;
      inFlight.incrementAndGet();
      if (isTimed) {
        waitingSince.addAndGet(begunNanos);
        waiting.incrementAndGet();
      }
    }

    private void responded(boolean isSuccess) {
      if (!hasResponse.compareAndSet(false, true)) {
        return;
      }
      double weight = recordResult(isSuccess);
      if (isTimed) {
        waiting.decrementAndGet();
        waitingSince.addAndGet(-begunNanos);
        recordLatency((double) (now() - begunNanos), weight, isSuccess);
      }
    }

    @Override
    public void inboundHeaders(Metadata headers) {
      responded(true);
    }

    @Override
    public void streamClosed(Status status) {
      inFlight.decrementAndGet();
      responded(!isServerFailure(status));
    }
  }
}
