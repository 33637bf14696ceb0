package io.quorate.registry.internal;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The channel to one etcd endpoint, and its state. Used on the event loop. */
final class Endpoint {
  /** The connect timeout, after which a pending connection may be replaced. */
  private static final long CONNECT_NANOS = Duration.ofSeconds(10).toNanos();

  final Channel channel;
  final FailureLog failures;

  /** The state of a member; see {@link Members}. */
  enum State {
    UNKNOWN,
    SERVING,
    LEADERLESS,
    UNREACHABLE,
    LEARNER,
    FOREIGN
  }

  State state = State.UNKNOWN;

  /** When the member stopped serving. */
  long sinceNanos;

  /** The latest failure, and its time. */
  Status failure = Status.UNAVAILABLE;

  long failedNanos;

  /** The cluster that the member has named last; null if it has not responded yet. */
  @Nullable Long cluster;

  /** Whether {@link #cluster} is current, and so counts towards a majority. */
  boolean hasVote;

  boolean isProbing;
  long probeDueNanos;

  private long connectingNanos;

  Endpoint(Channel channel, FailureLog failures, long nowNanos) {
    this.channel = channel;
    this.failures = failures;
    probeDueNanos = nowNanos;
    connectingNanos = nowNanos;
  }

  boolean isDown() {
    return state != State.UNKNOWN && state != State.SERVING;
  }

  boolean hasFailedSince(long nanos) {
    return isDown() && failedNanos - nanos >= 0;
  }

  void down(State next, Status why, long nowNanos) {
    sinceNanos = isDown() ? sinceNanos : nowNanos;
    state = next;
    failure = why;
    failedNanos = nowNanos;
    failures.unavailable(why);
  }

  void forget() {
    state = State.UNKNOWN;
    hasVote = false;
  }

  boolean isDisconnected() {
    return channel instanceof ManagedChannel managed
        && managed.getState(false) != ConnectivityState.READY;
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
