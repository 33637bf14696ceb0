package io.quorate.registry.internal;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.time.Duration;

/** The channel to one etcd endpoint, and its health. Used on the event loop. */
final class Endpoint {
  /** The connect timeout, after which a pending connection may be replaced. */
  private static final long CONNECT_NANOS = Duration.ofSeconds(10).toNanos();

  final Channel channel;
  final FailureLog failures;

  /** Whether the client has failed over from this member, and has had no response from it since. */
  boolean isDown;

  long downNanos;
  private long connectingNanos;

  Endpoint(Channel channel, FailureLog failures, long nowNanos) {
    this.channel = channel;
    this.failures = failures;
    connectingNanos = nowNanos;
  }

  /** Prepares for a request, and returns whether that needs a new connection. */
  boolean prepare(long nowNanos) {
    if (!(channel instanceof ManagedChannel managed)) {
      return false;
    }
    ConnectivityState state = managed.getState(false);
    if (state == ConnectivityState.IDLE) {
      connectingNanos = nowNanos;
    } else if (state == ConnectivityState.TRANSIENT_FAILURE) {
      // After a long outage gRPC's own backoff is up to two minutes; the callers have a shorter
      // one.
      managed.resetConnectBackoff();
    }
    return state != ConnectivityState.READY;
  }

  /**
   * Makes the next request open a new connection. The present one may have died silently, or lead
   * through a load balancer to a member that is cut off. Calls in flight continue on it.
   *
   * @param sentNanos when the failed request began; an older connection's failure is ignored
   */
  void reconnect(long sentNanos, long nowNanos) {
    if (channel instanceof ManagedChannel managed
        && sentNanos - connectingNanos >= 0
        && (managed.getState(false) == ConnectivityState.READY
            || nowNanos - connectingNanos >= CONNECT_NANOS)) {
      connectingNanos = nowNanos;
      managed.enterIdle();
    }
  }
}
