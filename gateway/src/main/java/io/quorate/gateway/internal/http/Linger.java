package io.quorate.gateway.internal.http;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the time for which the rest of a request is discarded after its response. Many clients
 * read the response only after their upload, and would lose it to a reset or a closed connection.
 *
 * <p>After an early response, such as a 401 during an upload, the body is discarded for up to 30 s,
 * or until it pauses for 5 s. A gRPC stream is instead reset immediately. Other streams of the
 * connection are not affected.
 */
final class Linger {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(4);
  private static final int SECONDS_MAX = 30;

  private final IdleTimer silence;
  private final Future<?> total;

  Linger(EventLoop loop, Runnable giveUp) {
    silence = new IdleTimer(loop, SILENCE_MAX, () -> true, giveUp);
    total = loop.schedule(giveUp, SECONDS_MAX, TimeUnit.SECONDS);
  }

  void progress() {
    silence.progress();
  }

  void cancel() {
    silence.cancel();
    total.cancel(false);
  }
}
