package io.quorate.core.tx.remote.grpc;

import static java.util.Objects.requireNonNull;

import io.grpc.stub.AbstractStub;
import io.quorate.core.internal.Minimum;
import io.quorate.core.internal.Require;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.remote.TraceHeaders;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Calls a participant through a blocking gRPC stub:
 *
 * <pre>{@code
 * GrpcParticipant<StockBlockingStub> stock = GrpcParticipant.of(StockGrpc.newBlockingStub(channel));
 * Verdict held = stock.call(ref, timeout, stub -> stub.hold(request).toByteArray());
 * }</pre>
 *
 * <p>A call that returns normally yields {@link Verdict.Ok}, and an exception is mapped by {@link
 * TxGrpc#verdictOf}. The timeout becomes the gRPC deadline, which is propagated to the service.
 * This class never retries, because the protocol counts the attempts. Immutable and thread-safe;
 * the caller owns the channel.
 *
 * @param <S> the stub's type
 */
public final class GrpcParticipant<S extends AbstractStub<S>> {
  private final S stub;
  private final TraceHeaders trace;

  private GrpcParticipant(S stub, TraceHeaders trace) {
    this.stub = stub;
    this.trace = trace;
  }

  /**
   * Creates a participant that calls {@code stub} and propagates {@link TraceHeaders#current()}.
   */
  public static <S extends AbstractStub<S>> GrpcParticipant<S> of(S stub) {
    Minimum.require(GrpcParticipant.class, Minimum.GRPC);
    return new GrpcParticipant<>(requireNonNull(stub, "stub"), TraceHeaders.current());
  }

  /** Returns a copy that takes its trace headers from {@code trace}. */
  public GrpcParticipant<S> trace(TraceHeaders trace) {
    return new GrpcParticipant<>(stub, requireNonNull(trace, "trace"));
  }

  /**
   * Calls the participant and waits for its response. Failures are returned as verdicts; this
   * method throws only for a {@code null} argument, a non-positive timeout or an {@link Error}. An
   * interrupt ends the call as {@link Verdict.Unknown}, and the interrupt status is preserved.
   *
   * @param timeout the time from now until the gRPC deadline; positive
   * @param call makes one call on the given stub and encodes the response. An exception in its own
   *     code also yields {@link Verdict.Unknown}, because the participant may have done its work
   */
  public Verdict call(BranchRef ref, Duration timeout, Function<S, byte[]> call) {
    requireNonNull(ref, "ref");
    requireNonNull(call, "call");
    Require.positive("timeout", timeout);
    long nanos =
        timeout.compareTo(Duration.ofNanos(Long.MAX_VALUE)) >= 0
            ? Long.MAX_VALUE
            : timeout.toNanos();
    try {
      S attached =
          stub.withInterceptors(TxGrpc.attach(ref, trace))
              .withDeadlineAfter(nanos, TimeUnit.NANOSECONDS);
      return new Verdict.Ok(call.apply(attached));
    } catch (Throwable failure) {
      return TxGrpc.verdictOf(failure);
    }
  }
}
