package io.quorate.gateway.internal.health;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One attempt at one endpoint. Only the first outcome that is reported counts. Thread-safe.
 *
 * <p>A timeout is a failure if the endpoint has served no other request meanwhile, and the upload
 * has not used up the time. The same applies to a client that gives up after at least 500 ms (50 ms
 * by {@code grpc-timeout}). A broken connection is a failure before the response, or within its
 * {@code Content-Length}.
 */
public final class Visit {
  /**
   * The minimum wait before a cancellation suggests a hung endpoint rather than an impatient
   * client.
   */
  private static final long HANG_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);

  private final EndpointHealth endpoint;
  private final Supplier<Stream<EndpointHealth>> peers;
  private final BooleanSupplier isClientSlower;
  private final boolean wasEjected;
  private final long begunNanos;
  private final AtomicBoolean isCounted = new AtomicBoolean();

  Visit(
      EndpointHealth endpoint,
      Supplier<Stream<EndpointHealth>> peers,
      BooleanSupplier isClientSlower) {
    this.endpoint = endpoint;
    this.peers = peers;
    this.isClientSlower = isClientSlower;
    wasEjected = endpoint.isEjected();
    begunNanos = endpoint.nanos();
  }

  EndpointHealth endpoint() {
    return endpoint;
  }

  boolean wasEjected() {
    return wasEjected;
  }

  Stream<EndpointHealth> peers() {
    return peers.get().filter(each -> !each.equals(endpoint));
  }

  boolean hasAlternative() {
    return peers().anyMatch(each -> !each.isEjected());
  }

  /** Returns whether other endpoints have taken over from this one. */
  public boolean isReplaced() {
    return endpoint.isEjected() && hasAlternative();
  }

  /** Reports a response that is not a server error. */
  public void succeeded() {
    if (!isCounted.get() && !isCounted.getAndSet(true)) {
      endpoint.succeeded(this);
    }
  }

  /** Reports a server error, or a connection that broke before the response. */
  public void failed() {
    if (!isCounted.getAndSet(true)) {
      endpoint.failed(this);
    }
  }

  /** Reports that no connection could be established, even after the attempt has timed out. */
  public void unreachable() {
    isCounted.set(true);
    endpoint.unreachable(this);
  }

  /** Reports a timeout. It counts only if the endpoint has served no other request meanwhile. */
  public void timedOut() {
    if (isClientSlower.getAsBoolean() || endpoint.hasSucceededSince(begunNanos)) {
      release();
    } else {
      failed();
    }
  }

  /**
   * Reports that the attempt was cancelled. On a route without a timeout, this is the only sign of
   * a hung endpoint.
   */
  public void abandoned() {
    timedOutIfOlderThan(HANG_NANOS_MIN);
  }

  /** Reports that the client's own deadline has passed, which it expected the service to meet. */
  public void missedDeadline() {
    timedOutIfOlderThan(HANG_NANOS_MIN / 10);
  }

  private void timedOutIfOlderThan(long nanosMin) {
    if (isCounted.get()) {
      return;
    }
    if (endpoint.nanos() - begunNanos >= nanosMin) {
      timedOut();
    } else {
      release();
    }
  }

  /** Ends the attempt without any evidence about the endpoint. */
  public void release() {
    endpoint.released(this);
  }
}
