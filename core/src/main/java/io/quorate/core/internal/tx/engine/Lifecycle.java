package io.quorate.core.internal.tx.engine;

import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.runtime.CoordinatorStoppedException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tracks whether an engine is running, draining or stopped. Stopping is final. Thread-safe. */
public final class Lifecycle {
  private final AtomicReference<@Nullable CoordinatorStoppedException> stopped =
      new AtomicReference<>();
  private final Consumer<CoordinatorStoppedException> onStop;
  private volatile boolean isDraining;

  Lifecycle(Consumer<CoordinatorStoppedException> onStop) {
    this.onStop = onStop;
  }

  /** Rejects new work, while the transactions in memory continue. */
  public void drain() {
    isDraining = true;
  }

  /** Stops the engine because the log has rejected its epoch. */
  public void fenced(FencedException by) {
    stop(new CoordinatorStoppedException("another coordinator has taken over: " + by, by));
  }

  void stop(CoordinatorStoppedException why) {
    if (stopped.compareAndSet(null, why)) {
      onStop.accept(why);
    }
  }

  void requireRunning() {
    CoordinatorStoppedException why = stopped.get();
    if (why != null) {
      throw new CoordinatorStoppedException(String.valueOf(why.getMessage()), why);
    }
    if (isDraining) {
      throw new CoordinatorStoppedException("the coordinator is closing", null);
    }
  }

  /** Returns whether the engine accepts new work. */
  public boolean isRunning() {
    return !isDraining && !isStopped();
  }

  /** Returns whether the engine was fenced or has finished draining. */
  public boolean isStopped() {
    return stopped.get() != null;
  }

  /** Returns why the engine has stopped, or {@code null} if it has not. */
  public @Nullable CoordinatorStoppedException stopCause() {
    return stopped.get();
  }
}
