package io.quorate.gateway.internal.call;

import io.grpc.MethodDescriptor.MethodType;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings for the calls of a service or method.
 *
 * @param timeout the deadline of a call
 * @param timesStreams whether the timeout also applies to methods that are known to stream
 * @param idleTimeout the longest silence within a request or a response
 * @param heartbeat the interval of heartbeats in a quiet JSON stream
 * @param isSubscription whether a response stream carries events, and so is mostly idle
 */
public record CallRules(
    Optional<Duration> timeout,
    boolean timesStreams,
    Visibility visibility,
    Optional<Duration> idleTimeout,
    Duration heartbeat,
    boolean isSubscription) {
  /** No timeout, visible, and a heartbeat well within the 60 s after which most proxies give up. */
  public static final CallRules DEFAULTS =
      new CallRules(
          Optional.empty(), false, Visibility.ALL, Optional.empty(), Duration.ofSeconds(10), false);

  /** The clients that can reach a method. */
  public enum Visibility {
    ALL,
    JSON_ONLY,
    NONE
  }

  Optional<Duration> timeoutOf(MethodType type) {
    boolean isStream = type != MethodType.UNARY && type != MethodType.UNKNOWN;
    return isStream && !timesStreams ? Optional.empty() : timeout;
  }

  /** Returns whether a method is known to respond with a stream. */
  static boolean streamsResponses(MethodType type) {
    return type == MethodType.SERVER_STREAMING || type == MethodType.BIDI_STREAMING;
  }
}
