package io.quorate.core.internal.tx.ownership;

import io.quorate.core.time.Timers;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.core.tx.runtime.RuntimePort;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/** Enforces {@link RuntimeConfig#recoveriesMax}. Thread-safe. */
final class RecoverySlots {
  /** A transaction whose calls take longer leaves its slot to the next one. */
  static final Duration SLOT_MAX = Duration.ofMillis(500);

  private final RuntimePort port;
  private final Semaphore slots;
  private final Runnable onFreed;

  RecoverySlots(RuntimePort port, int size, Runnable onFreed) {
    this.port = port;
    this.slots = new Semaphore(size);
    this.onFreed = onFreed;
  }

  int free() {
    return slots.availablePermits();
  }

  /** Waits for a slot; the result gives it back, unless {@link #SLOT_MAX} has done so. */
  Runnable acquire() {
    slots.acquireUninterruptibly();
    AtomicBoolean held = new AtomicBoolean(true);
    Runnable release =
        () -> {
          if (held.getAndSet(false)) {
            slots.release();
            onFreed.run();
          }
        };
    Timers.Timer limit = port.after(SLOT_MAX, release);
    return () -> {
      limit.cancel();
      release.run();
    };
  }
}
