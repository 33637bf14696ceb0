package io.quorate.gateway.internal.http;

/**
 * Pipeline events for the two phases of a graceful shutdown.
 *
 * <p>Unfinished TLS handshakes are cut after a tenth of the drain. If streams are ended gradually,
 * a gRPC stream whose deadline falls within the drain is left to finish. Other response streams of
 * gRPC services end with {@code UNAVAILABLE}, unless they are {@code HttpBody} downloads over HTTP.
 * On HTTP routes, GET event streams end normally, and WebSockets are closed without a close frame.
 */
enum Drain {
  /** Asks the client to send no more requests. Requests already in flight are still served. */
  ANNOUNCE,

  /** Closes the connection as soon as it has no request. */
  CLOSE;

  /**
   * Ends the long streams of a connection after a delay. The gateway stops at {@code stopNanos}.
   */
  record EndStreams(long delayMinNanos, long delayMaxNanos, long stopNanos) {}
}
