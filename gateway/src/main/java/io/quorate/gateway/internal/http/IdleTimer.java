package io.quorate.gateway.internal.http;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * Runs an action when something has made no progress for a time. Confined to an event loop.
 *
 * <p>It checks periodically, so {@code idle_timeout} ends a transfer up to 25% late.
 */
public final class IdleTimer {
  private final IdleTracker idle = new IdleTracker();
  private final Future<?> ticks;

  /**
   * Starts the timer, which fires once, and up to a quarter of the timeout late.
   *
   * @param isWaiting whether progress is expected at the moment
   */
  public IdleTimer(EventLoop loop, Duration timeout, BooleanSupplier isWaiting, Runnable onIdle) {
    ticks =
        IdleTracker.schedule(
            loop,
            timeout,
            () -> {
              if (idle.tick(isWaiting.getAsBoolean())) {
                cancel();
                onIdle.run();
              }
            });
  }

  /** Restarts the timeout. */
  public void progress() {
    idle.progress();
  }

  /** Stops the timer. */
  public void cancel() {
    ticks.cancel(false);
  }
}
