package io.quorate.gateway.internal.http;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Detects an idle timeout by counting timer ticks without progress. Each connection has one timer
 * that ticks several times per {@link HttpLimits#idle}, so requests need no timers of their own.
 */
final class IdleTracker {
  /**
   * The minimum number of body bytes that counts as progress, so that a client cannot keep a
   * request open by trickling data.
   */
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
   * @return whether the idle timeout has elapsed without progress
   */
  boolean tick(boolean isWaiting) {
    ticks = isWaiting ? ticks + 1 : 0;
    return ticks > TICKS;
  }
}
