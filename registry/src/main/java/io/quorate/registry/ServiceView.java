package io.quorate.registry;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Shows the instances of a service, and follows them. While etcd cannot be reached it shows the
 * last known ones; {@link ServiceSnapshot#freshness} says so.
 *
 * <p><b>Threads.</b> All methods may be called by any thread; none waits for etcd.
 */
public final class ServiceView implements AutoCloseable {
  private final SharedView shared;
  private final InstantSource clock;
  private final Runnable release;
  private final List<AutoCloseable> calls = new CopyOnWriteArrayList<>();

  private final AtomicBoolean isClosed = new AtomicBoolean();

  /** What it had when it was closed. */
  private volatile @Nullable ServiceSnapshot last;

  /**
   * A view.
   *
   * @param release tells that the shared part is not used by this view any more
   */
  ServiceView(SharedView shared, InstantSource clock, Runnable release) {
    this.shared = shared;
    this.clock = clock;
    this.release = release;
  }

  /** The instances as they are known now. */
  public ServiceSnapshot current() {
    ServiceSnapshot kept = last;
    return kept == null ? shared.current() : kept;
  }

  /** Completes with the first snapshot that was read from etcd. */
  public CompletableFuture<ServiceSnapshot> first() {
    return shared.first();
  }

  /**
   * Calls a listener with the present snapshot and after each change of the instances; one that is
   * slower than the changes gets only the latest.
   *
   * @return ends the calls
   */
  public AutoCloseable onChange(Consumer<? super ServiceSnapshot> listener) {
    return untilClosed(shared.onChange(listener));
  }

  /**
   * Returns why the view does not follow etcd: the address and the latest failure of each member
   * that has one. Empty while the view is live, and during its first attempts to connect.
   */
  public Optional<String> failure() {
    return shared.failure();
  }

  /**
   * Calls a listener with the {@link #failure} when the view becomes stale, and whenever another
   * attempt to read the instances fails. If there is a failure already, it is reported first.
   *
   * @return removes the listener
   */
  public AutoCloseable onFailure(Consumer<? super String> listener) {
    return untilClosed(shared.onFailure(listener));
  }

  private AutoCloseable untilClosed(AutoCloseable added) {
    calls.add(added);
    return () -> {
      calls.remove(added);
      added.close();
    };
  }

  /**
   * Completes with the first snapshot that a condition holds for, from the present one on. States
   * that last only for a moment may be missed. Fails if the condition does, or the view is closed.
   */
  public CompletableFuture<ServiceSnapshot> when(Predicate<? super ServiceSnapshot> condition) {
    CompletableFuture<ServiceSnapshot> found = new CompletableFuture<>();
    AutoCloseable until =
        shared.onState(
            snapshot -> {
              try {
                if (condition.test(snapshot)) {
                  found.complete(snapshot);
                }
              } catch (RuntimeException | Error failed) {
                found.completeExceptionally(failed);
              }
            });
    AutoCloseable waiting =
        () -> found.completeExceptionally(new IllegalStateException("view: closed"));
    calls.add(waiting);
    Runnable forget = shared.atEnd(() -> end(waiting));
    var unused =
        found.whenComplete(
            (snapshot, failed) -> {
              calls.remove(waiting);
              forget.run();
              end(until);
            });
    return found;
  }

  private static void end(AutoCloseable calls) {
    try {
      calls.close();
    } catch (Exception impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Ends the view: it keeps what it has, and its listeners are not called any more. Idempotent. */
  @Override
  public void close() {
    if (!isClosed.compareAndSet(false, true)) {
      return;
    }
    ServiceSnapshot now = shared.current();
    last = now.freshness() instanceof Freshness.Live live ? now.stale(live, clock.instant()) : now;
    calls.forEach(ServiceView::end);
    release.run();
  }
}
