package io.quorate.gateway.internal.http;

import java.time.Duration;

/**
 * The phases of a graceful shutdown.
 *
 * @param delay how long new requests are still served after the health checks have begun to fail
 * @param drain how long the requests in flight may take after that
 * @param endsStreams whether long streams are ended gradually during the drain
 */
public record Shutdown(Duration delay, Duration drain, boolean endsStreams) {
  /** No delay, and 10 s for all requests. */
  public static final Shutdown DEFAULTS =
      new Shutdown(Duration.ZERO, Duration.ofSeconds(10), false);
}
