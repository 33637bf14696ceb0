package io.quorate.core.tx.runtime;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.concurrent.BackgroundLoop;
import io.quorate.core.internal.concurrent.Scheduler;
import io.quorate.core.tx.log.EpochHeldException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides active-standby failover: opens a coordinator as soon as its log is free, and reopens it
 * after it has lost the log. An instance that starts this way can become ready while another one
 * still holds the log, so a rolling deployment can proceed to stop the old instance. Thread-safe.
 *
 * <pre>{@code
 * var standby = Standby.of(() -> TccCoordinator.open(log, seats), TccCoordinator::isRunning);
 * }</pre>
 *
 * @param <C> the type of coordinator
 */
public final class Standby<C extends AutoCloseable> implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(Standby.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final Callable<C> opener;
  private final Predicate<C> isRunning;
  private final BackgroundLoop loop =
      new BackgroundLoop("quorate-standby", POLL_INTERVAL, this::keepOpen, this::onFailure);
  private final AtomicReference<@Nullable C> open = new AtomicReference<>();
  private volatile String why = "it has not asked for the log yet";
  private volatile @Nullable Thread opening;

  private Standby(Callable<C> opener, Predicate<C> isRunning) {
    this.opener = requireNonNull(opener, "opener");
    this.isRunning = requireNonNull(isRunning, "isRunning");
  }

  /**
   * Starts opening a coordinator in the background and returns immediately.
   *
   * @param opener opens the coordinator; called repeatedly on a dedicated thread until it succeeds,
   *     and interrupted by {@link #close}
   * @param isRunning returns false for a coordinator that has stopped, which is then closed
   */
  public static <C extends AutoCloseable> Standby<C> of(
      Callable<C> opener, Predicate<C> isRunning) {
    Standby<C> standby = new Standby<>(opener, isRunning);
    Scheduler.system().start(standby.loop, Duration.ZERO);
    return standby;
  }

  /** Returns the coordinator if this instance holds the log, and otherwise empty. */
  public Optional<C> active() {
    return Optional.ofNullable(open.get()).filter(isRunning);
  }

  /**
   * Returns the active coordinator.
   *
   * @throws CoordinatorStoppedException if this instance does not hold the log; the message
   *     identifies the holder
   */
  public C get() {
    return active()
        .orElseThrow(() ->
            new CoordinatorStoppedException(
                loop.isClosed()
                    ? "the coordinator was closed"
                    : "this instance is a standby: " + why,
                null));
  }

  private Duration keepOpen() throws Exception {
    if (active().isEmpty()) {
      closeCoordinator();
      tryToOpen();
    }
    return POLL_INTERVAL;
  }

  private void tryToOpen() throws Exception {
    opening = Thread.currentThread();
    try {
      if (!loop.isClosed()) {
        open.set(opener.call());
        why = "it has lost the log";
      }
    } catch (EpochHeldException held) {
      why = "the log is held by " + held.holder();
    } finally {
      opening = null;
    }
    if (loop.isClosed()) {
      closeCoordinator();
    }
  }

  private void onFailure(Throwable failure, boolean isFirst) {
    if (!failure.toString().equals(why)) {
      LOGGER.warn("standby could not open its coordinator", failure);
    }
    why = failure.toString();
  }

  private void closeCoordinator() {
    C coordinator = open.getAndSet(null);
    try {
      if (coordinator != null) {
        coordinator.close();
      }
    } catch (Exception failed) {
      LOGGER.warn("standby could not close its coordinator", failed);
    }
  }

  /** Stops waiting for the log, and closes the coordinator if it is open. Idempotent. */
  @Override
  public void close() {
    loop.close();
    closeCoordinator();
    Optional.ofNullable(opening).ifPresent(Thread::interrupt);
  }
}
