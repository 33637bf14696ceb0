package io.quorate.gateway.internal.http;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Counts for how long something has made no progress. Each connection has one timer, which ticks
 * several times within {@link HttpLimits#idle}: a request needs no timer of its own.
 */
final class IdleTracker {
  /** So much of a body is progress: a byte now and then must not keep a request open. */
  private static final int BODY_BYTES = 16 << 10;

  private static final int TICKS = 4;

  private int ticks;
  private int bodyBytes;

  /** Runs {@code tick} until the connection is closed. */
  static void watch(Channel connection, Duration idle, Runnable tick) {
    Future<?> timer = schedule(connection.eventLoop(), idle, tick);
    connection.closeFuture().addListener(closed -> timer.cancel(false));
  }

  static Future<?> schedule(EventLoop loop, Duration idle, Runnable tick) {
    long nanos = idle.toNanos() / TICKS;
    return loop.scheduleWithFixedDelay(tick, nanos, nanos, TimeUnit.NANOSECONDS);
  }

  void progress() {
    ticks = 0;
    bodyBytes = 0;
  }

  void received(int bytes) {
    bodyBytes += bytes;
    if (bodyBytes >= BODY_BYTES) {
      progress();
    }
  }

  /**
   * Counts a tick.
   *
   * @param isWaiting whether progress is expected now
   * @return whether there was none for the whole time
   */
  boolean tick(boolean isWaiting) {
    ticks = isWaiting ? ticks + 1 : 0;
    return ticks > TICKS;
  }
}
