package io.quorate.gateway.internal.call;

import static java.util.Objects.requireNonNull;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.util.AsciiString;
import io.quorate.core.time.Ticker;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.IdleTimer;
import io.quorate.gateway.internal.http.OutOfBuffers;
import io.quorate.gateway.internal.status.GrpcTimeout;
import io.quorate.resilience.Importance;
import io.quorate.resilience.PolicyInterceptor;
import io.quorate.resilience.internal.StreamOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays the messages of one call between a client and an upstream gRPC service. Back-pressure
 * applies in both directions: each side is read only as fast as the other side accepts data.
 * Confined to the request's event loop.
 */
final class Relay extends ClientCall.Listener<byte[]>
    implements Exchange.Listener, ClientProtocol.Messages, Executor {
  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);
  private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
  private static final CallOptions OPTIONS =
      CallOptions.DEFAULT.withStreamTracerFactory(CallTracers.INSTANCE);

  private final Exchange exchange;
  private final ClientProtocol client;
  private final Target target;
  private final RequestMemory.Share memory;
  private final CallBuffers buffers;
  private @Nullable ScheduledFuture<?> deadlineTimer;
  private @Nullable IdleTimer idleTimer;
  private long waitedNanos;

  // The two directions advance independently. Request: hasMessage once a message was passed to the
  // service, and isRequestComplete once the client's body has ended. Response: hasResponse once the
  // service's headers have arrived, and hasResponseMessage once its first message has. isFinished
  // ends both, and no guarded step starts after it. Only isPaused and inCallback are ever reset.

  private boolean hasResponse;
  private boolean hasResponseMessage;
  private boolean hasMessage;
  private boolean isRequestComplete;

  /** Bytes that have arrived since the last message was complete. */
  private int partBytes;

  private @Nullable ClientCall<byte[], byte[]> call;

  /** Request bytes whose flow-control credit is withheld until the upstream is ready for more. */
  private int unconsumed;

  /** Whether reading the response is paused until the client becomes writable. */
  private boolean isPaused;

  /** Numbers the pauses, because one flush can end a pause and begin the next. */
  private int pauses;

  private boolean isFinished;

  /**
   * Whether a {@link #guarded} step is running. gRPC callbacks are deferred meanwhile, to prevent
   * reentrancy.
   */
  private boolean inCallback;

  Relay(
      Exchange exchange,
      ClientProtocol client,
      Target target,
      RequestMemory memory,
      CallBuffers buffers) {
    this.exchange = exchange;
    this.client = client;
    this.target = target;
    this.memory = memory.new Share();
    this.buffers = buffers;
  }

  /**
   * Starts the upstream call.
   *
   * @param headers the metadata to send to the upstream
   * @param waitedNanos the part of the timeout that has been spent waiting for buffers
   */
  void start(Metadata headers, long waitedNanos) {
    this.waitedNanos = waitedNanos;
    guarded(() -> send(headers));
  }

  private void send(Metadata headers) {
    Duration idle = target.rules().idleTimeout().orElse(null);
    if (idle != null) {
      idleTimer = new IdleTimer(exchange.eventLoop(), idle, this::expectsData, this::expireIdle);
    }
    CallOptions options = withDeadline(OPTIONS.withExecutor(this));
    if (buffers.isSubscription()) {
      options = options.withOption(StreamOptions.SUBSCRIPTION, true);
    }
    Optional<Importance> importance = target.backend().guard().importance();
    if (importance.isPresent()) {
      options = options.withOption(PolicyInterceptor.IMPORTANCE, importance.get());
    }
    ClientCall<byte[], byte[]> upstreamCall =
        target.backend().channel().newCall(target.method(), options);
    call = upstreamCall;
    upstreamCall.start(this, headers);
    upstreamCall.request(1);
  }

  /** Applies the earlier of the client's deadline and the route's timeout. */
  private CallOptions withDeadline(CallOptions options) {
    Optional<Duration> ofClient = timeout();
    Optional<Duration> ofRoute = target.rules().timeoutOf(target.method().getType());
    if (ofRoute.isPresent() && ofClient.orElse(ofRoute.get()).compareTo(ofRoute.get()) >= 0) {
      return options.withDeadline(deadline(ofRoute.get(), this::expireUpload));
    }
    if (ofClient.isEmpty()) {
      return options;
    }
    Deadline deadline = deadline(ofClient.get(), this::expire);
    return options
        .withDeadline(deadline)
        .withOption(ClientDeadline.KEY, new ClientDeadline(deadline, this::expire));
  }

  private Deadline deadline(Duration timeout, Runnable onExpiry) {
    Deadline deadline = Deadline.after(timeout.toNanos() - waitedNanos, TimeUnit.NANOSECONDS);
    deadlineTimer = deadline.runOnExpiration(onExpiry, exchange.eventLoop());
    return deadline;
  }

  private void expire() {
    if (!isFinished) {
      fail(Status.DEADLINE_EXCEEDED.withDescription("grpc-timeout: the deadline has passed"), null);
    }
  }

  /**
   * Enforces the route's timeout during the upload. Once the request is complete, gRPC reports the
   * expiry instead, so that the policy sees a timeout.
   */
  private void expireUpload() {
    if (!isFinished && !isRequestComplete) {
      fail(
          exchange.isClientSlower() && !hasResponse
              ? slowBody().getStatus()
              : Status.DEADLINE_EXCEEDED.withDescription("the route's timeout has passed"),
          null);
    }
  }

  /**
   * Returns whether the idle timeout applies. It excludes the wait for a unary response, which the
   * route's timeout covers, and the wait for a slow reader, which the HTTP server limits.
   */
  private boolean expectsData() {
    return !isPaused
        && (hasResponse
            || !isRequestComplete
            || CallRules.streamsResponses(target.method().getType()));
  }

  private void expireIdle() {
    fail(
        exchange.isWaitingForBody() && !hasResponse
            ? slowBody().getStatus()
            : Status.DEADLINE_EXCEEDED
                .withDescription("the route's idle timeout has passed")
                .withCause(new TimeoutException()),
        null);
  }

  private void progress() {
    if (idleTimer != null) {
      idleTimer.progress();
    }
  }

  void onPartialMessage(long bytes) {
    execute(() ->
        guarded(() -> {
          progress();
          buffers.onPartialMessage(bytes);
        }));
  }

  private Optional<Duration> timeout() {
    CharSequence header = exchange.request().get(TIMEOUT);
    try {
      return GrpcTimeout.parse(header == null ? "" : header.toString());
    } catch (IllegalArgumentException e) {
      throw Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException();
    }
  }

  /**
   * Runs a step unless the call is finished. Any exception fails the call; unexpected ones are also
   * logged.
   */
  private void guarded(Runnable step) {
    if (isFinished) {
      return;
    }
    boolean wasInCallback = inCallback;
    inCallback = true;
    try {
      step.run();
    } catch (OutOfBuffers e) {
      fail(e.forClient(exchange, hasMessage || !takesOneMessage()).getStatus(), null);
    } catch (StatusRuntimeException e) {
      fail(e.getStatus(), e.getTrailers());
    } catch (RuntimeException e) {
      LOG.error("gateway.call.broken method={}", target.method().getFullMethodName(), e);
      fail(Status.INTERNAL.withDescription("internal error in the gateway"), null);
    } finally {
      inCallback = wasInCallback;
    }
  }

  /**
   * Runs a gRPC callback on the request's event loop: inline if possible, but never reentrantly.
   */
  @Override
  public void execute(Runnable event) {
    if (exchange.eventLoop().inEventLoop() && !inCallback) {
      event.run();
    } else {
      exchange.eventLoop().execute(event);
    }
  }

  private void fail(Status status, @Nullable Metadata trailers) {
    // Respond before cancelling. Otherwise cancel() could invoke onClose() synchronously, and the
    // client would receive CANCELLED instead of this status.
    end(status, trailers == null ? new Metadata() : trailers);
    if (call != null) {
      call.cancel("ended by the gateway: " + status.getCode(), status.getCause());
    }
  }

  private void finish() {
    isFinished = true;
    memory.shrinkTo(0);
    buffers.release();
    if (idleTimer != null) {
      idleTimer.cancel();
    }
    if (deadlineTimer != null) {
      deadlineTimer.cancel(false);
    }
  }

  private void end(Status status, Metadata trailers) {
    finish();
    try {
      client.end(status, trailers);
    } catch (RuntimeException e) {
      LOG.error("gateway.call.broken method={}", target.method().getFullMethodName(), e);
      exchange.reset();
    }
  }

  Exchange exchange() {
    return exchange;
  }

  private ClientCall<byte[], byte[]> call() {
    return requireNonNull(call, "call");
  }

  @Override
  public void onData(ByteBuf data) {
    int bytes = data.readableBytes();
    unconsumed += bytes;
    guarded(() -> {
      progress();
      reserve(bytes);
      buffers.holdRequest(memory.uncounted());
      client.read(data, this);
    });
    // gRPC does not signal readiness for calls with a single request message, so their data is
    // consumed immediately. The maximum message size bounds it.
    if (isFinished || takesOneMessage() || call().isReady()) {
      onReady();
    }
  }

  private boolean takesOneMessage() {
    return target.method().getType().clientSendsOneMessage();
  }

  @Override
  public void reserve(int bytes) {
    partBytes += bytes;
    memory.add(bytes);
  }

  @Override
  public void accept(byte[] message) {
    if (hasMessage && takesOneMessage()) {
      throw wrongCount("several messages");
    }

    memory.add(Math.max(0, message.length - partBytes)); // It may have been compressed.
    partBytes = 0;
    if (takesOneMessage()) {
      memory.shrinkTo(message.length);
    }
    hasMessage = true;
    call().sendMessage(message);
  }

  private static StatusRuntimeException wrongCount(String found) {
    return Status.INTERNAL
        .withDescription("the request has " + found + ", but the method takes exactly one")
        .asRuntimeException();
  }

  private static StatusRuntimeException slowBody() {
    return HttpRefusal.of(
        408,
        Status.DEADLINE_EXCEEDED,
        "the request body arrives too slowly, so the request timed out");
  }

  /**
   * Rejects a stalled upload. A streaming client may be idle, unless it holds a large partial
   * message.
   */
  @Override
  public void onStall() {
    guarded(() -> {
      if (takesOneMessage() || (unconsumed == 0 && memory.isCounted())) {
        throw slowBody();
      }
    });
  }

  /**
   * Without a descriptor, a call that stays open after a response message is taken for a stream.
   * One whose deadline falls within the drain ends by itself.
   */
  @Override
  public void onDrain(long endNanos) {
    if (deadlineTimer != null
        && deadlineTimer.getDelay(TimeUnit.NANOSECONDS) < endNanos - Ticker.system().nanos()) {
      return;
    }
    MethodType type = target.method().getType();
    boolean isStream =
        CallRules.streamsResponses(type)
            || (type == MethodType.UNKNOWN && hasResponseMessage && !isPaused);
    if (!isFinished && isStream && client.prepareInterruption()) {
      fail(Status.UNAVAILABLE.withDescription("the gateway is shutting down"), null);
    }
  }

  @Override
  public void onEnd() {
    guarded(() -> {
      client.readEnd(this);
      if (!hasMessage && takesOneMessage()) {
        throw wrongCount("no message");
      }
      isRequestComplete = true;
      call().halfClose();
    });
  }

  @Override
  public void onCancel() {
    if (!isFinished) {
      finish();
      client.cancel();
      call().cancel("the client has disconnected", null);
    }
  }

  @Override
  public void onWritable() {
    if (isPaused) {
      isPaused = false;
      buffers.onClientWritable();
      call().request(1);
    }
  }

  @Override
  public void onReady() {
    if (!takesOneMessage()) {
      memory.shrinkTo(partBytes); // Only a partial message of a stream is still held.
      guarded(() -> buffers.holdRequest(memory.uncounted()));
    }
    int bytes = unconsumed;
    unconsumed = 0;
    exchange.consumed(bytes);
  }

  @Override
  public void onHeaders(Metadata headers) {
    hasResponse = true;
    progress();
    guarded(() -> client.begin(headers));
  }

  @Override
  public void onMessage(byte[] message) {
    hasResponseMessage = true;
    progress();
    guarded(() -> {
      buffers.onMessage(message.length);
      client.message(message);
    });
    if (exchange.isWritable()) {
      call().request(1);
    } else {
      pause();
    }
  }

  /**
   * A subscriber counts as blocked only if the flush, which is already scheduled, does not help.
   */
  private void pause() {
    isPaused = true;
    int pause = ++pauses;
    if (buffers.isSubscription()) {
      exchange.eventLoop().execute(() -> chargeIfLasting(pause));
    } else {
      chargeIfLasting(pause);
    }
  }

  private void chargeIfLasting(int pause) {
    if (isPaused && pause == pauses) {
      guarded(buffers::onClientBlocked);
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    if (!isFinished) {
      end(status, trailers);
    }
  }
}
