package io.quorate.raftsim.internal.node;

import io.quorate.core.time.Ticker;
import io.quorate.raftsim.internal.world.World;

/**
 * The clock of a node, with an origin and a rate of its own.
 *
 * <pre>
 *   local(t) = begin + (t - since) × rate
 * </pre>
 */
final class SimClock implements Ticker {
  private final World world;
  private long beginNanos;
  private long sinceNanos;
  private double rate = 1;

  SimClock(World world) {
    this.world = world;
  }

  /** Sets the speed of this clock relative to virtual time, where 1 means no drift. */
  void rate(double next) {
    beginNanos = nanos();
    sinceNanos = world.nowNanos();
    rate = next;
  }

  /** Restarts the clock with another origin, as after a reboot. */
  void restart(long begin) {
    beginNanos = begin;
    sinceNanos = world.nowNanos();
  }

  @Override
  public long nanos() {
    return beginNanos + (long) ((world.nowNanos() - sinceNanos) * rate);
  }
}
