package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.quorate.core.time.Timers;
import io.quorate.registry.internal.EventLoop;
import io.quorate.registry.internal.KeyMirror;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local copy of a service's instances. All {@link ServiceView}s of the service share it, so
 * etcd is read and watched only once.
 */
final class SharedView {
  private static final Logger log = LoggerFactory.getLogger(SharedView.class);
  private static final Duration CHECK_HOLD = Duration.ofSeconds(1);
  private static final long LIVE = Long.MIN_VALUE;

  /** Changes within this time are written to the file together. */
  private static final Duration SAVE_DELAY = Duration.ofSeconds(1);

  private final EventLoop loop;
  private final InstantSource clock;
  private final Executor executor;
  private final String service;
  private final RegisteredInstances registered;
  private final LossGuard guard;
  private final KeyMirror mirror;
  private final RegistryMetrics metrics;
  private final CompletableFuture<ServiceSnapshot> first = new CompletableFuture<>();
  private final Listeners<ServiceSnapshot> listeners;

  /** Like {@code listeners}, but also notified if only the freshness or the held count changes. */
  private final Listeners<ServiceSnapshot> conditions;

  /** Tasks to run on closing, which fail the pending futures of {@link ServiceView#when}. */
  private final Set<Runnable> closeHooks = ConcurrentHashMap.newKeySet();

  // isBegun, isKnown and isClosed are never reset. isKnown means that `current` holds instances,
  // from etcd or the cache file. `first` succeeds only with data from etcd, so a view that isKnown
  // while `first` is pending serves the cache. isFailing lasts from a failed read until etcd
  // delivers data again, and leaves the known instances in place.

  private volatile boolean isClosed;

  /** Called with the reason after each failure to read the instances. */
  private final Listeners<String> failures;

  private volatile boolean isFailing;
  private final @Nullable CacheFile<SavedInstances> file;

  /** The chain of writes to the file, which keeps them in order. */
  private CompletableFuture<Void> writes = CompletableFuture.completedFuture(null);

  private Timers.Timer holding = () -> {};
  private boolean isKnown;

  /** Whether a write to the cache file is scheduled. */
  private boolean isSaving;

  private volatile ServiceSnapshot current;

  /** The time at which the view became stale, or {@link #LIVE} if it is not stale. */
  private volatile long staleSinceNanos;

  /** The reference count. Guarded by the map in {@link SharedViews}. */
  int users;

  private boolean isBegun;

  /**
   * Creates a view that has no data until {@link #begin} is called.
   *
   * @param executor calls the listeners
   * @param mirrors creates the mirror of the service's keys
   * @param file the disk cache for a start during an etcd outage, or null for none
   */
  SharedView(
      EventLoop loop,
      InstantSource clock,
      Executor executor,
      String service,
      ServiceLayout layout,
      Duration hold,
      Function<KeyMirror.Listener, KeyMirror> mirrors,
      @Nullable CacheFile<SavedInstances> file,
      RegistryMetrics metrics) {
    this.loop = loop;
    this.clock = clock;
    this.executor = executor;
    this.file = file;
    this.metrics = metrics;
    staleSinceNanos = loop.nanos();
    listeners = new Listeners<>(executor);
    conditions = new Listeners<>(executor);
    this.service = service;
    failures = new Listeners<>(executor);
    registered = new RegisteredInstances(layout, service);
    guard = new LossGuard(hold);
    current = new ServiceSnapshot(service, List.of(), 0, new Freshness.Unknown());
    mirror = mirrors.apply(new ChangeListener());
  }

  /** Starts following etcd. Idempotent. Call on the event loop. */
  void begin() {
    if (!isBegun) {
      isBegun = true;
      metrics.opened(this);
      mirror.begin();
    }
  }

  String service() {
    return service;
  }

  /** Returns how long the view has been stale, or 0 if it is live. Thread-safe. */
  long staleNanos() {
    long since = staleSinceNanos;
    return since == LIVE ? 0 : loop.nanos() - since;
  }

  ServiceSnapshot current() {
    return current;
  }

  CompletableFuture<ServiceSnapshot> first() {
    return new Results(loop, executor).of(first);
  }

  /** See {@link ServiceView#onChange}. */
  AutoCloseable onChange(Consumer<? super ServiceSnapshot> listener) {
    return listeners.add(loop, listener, () -> isKnown ? current : null);
  }

  /** See {@link ServiceView#failure}. */
  Optional<String> failure() {
    return isFailing ? mirror.failures() : Optional.empty();
  }

  /** See {@link ServiceView#onFailure}. */
  AutoCloseable onFailure(Consumer<? super String> listener) {
    return failures.add(loop, listener, () -> failure().orElse(null));
  }

  private void failed() {
    isFailing = true;
    mirror.failures().ifPresent(failures::dispatch);
  }

  /** See {@link ServiceView#when}. */
  AutoCloseable onState(Consumer<? super ServiceSnapshot> listener) {
    return conditions.add(loop, listener, () -> isKnown ? current : null);
  }

  /**
   * Registers a task to run on closing, or runs it now if the view is already closed.
   *
   * @return an action that unregisters the task
   */
  Runnable onClose(Runnable task) {
    closeHooks.add(task);
    if (isClosed) {
      task.run();
    }
    return () -> closeHooks.remove(task);
  }

  private final class ChangeListener implements KeyMirror.Listener {
    @Override
    public void changed(NavigableSet<ByteString> keys) {
      isFailing = false;
      registered.update(keys, mirror.keys());
      guard.update(registered.byId(), loop.nanos());
      publish();
      checkHold();
    }

    @Override
    public void unreadable() {
      failed();
    }

    @Override
    public void live(boolean isLive) {
      if (isLive) {
        isFailing = false;
        staleSinceNanos = LIVE;
      } else if (staleSinceNanos == LIVE) {
        staleSinceNanos = loop.nanos();
      }
      if (!first.isDone()) {
        if (!isKnown && file != null) {
          file.read().ifPresent(SharedView.this::loadCached);
        }
        return;
      }
      setSnapshot(
          new ServiceSnapshot(
              service,
              current.instances(),
              current.held(),
              isLive
                  ? new Freshness.Live(mirror.revision())
                  : new Freshness.Stale(mirror.revision(), clock.instant())),
          true);
      if (!isLive) {
        failed();
      }
    }
  }

  private void setSnapshot(ServiceSnapshot now, boolean isSame) {
    current = now;
    conditions.dispatch(now);
    if (!isSame) {
      listeners.dispatch(now);
    }
  }

  private void loadCached(SavedInstances saved) {
    Map<String, Instance> known = new TreeMap<>();
    saved
        .instances()
        .forEach((id, each) -> {
          try {
            known.put(id, each.instance(service, id));
          } catch (RuntimeException unreadable) {
            log.error("registry.instance.unreadable key={} why={}", id, unreadable.getMessage());
          }
        });
    isKnown = true;
    setSnapshot(
        new ServiceSnapshot(
            service, List.copyOf(known.values()), 0, new Freshness.Saved(saved.at())),
        false);
  }

  private void saveLater() {
    if (file != null && !isSaving) {
      isSaving = true;
      loop.after(SAVE_DELAY, this::save);
    }
  }

  private void save() {
    if (file == null || !isSaving) {
      return;
    }
    isSaving = false;
    Map<String, StoredInstance> stored = new TreeMap<>();
    guard.registered().forEach((id, each) -> stored.put(id, StoredInstance.of(each, "", 0)));
    SavedInstances saved = new SavedInstances(clock.instant(), stored);
    boolean wasFoundEmpty = mirror.wasFoundEmpty();
    writes =
        writes.thenRunAsync(
            () -> {
              if (!wasFoundEmpty || file.read().isEmpty()) {
                file.write(saved);
              }
            },
            executor);
  }

  private void checkHold() {
    holding.cancel();
    if (guard.held() > 0) {
      holding =
          loop.after(
              CHECK_HOLD,
              () -> {
                if (guard.expire(loop.nanos())) {
                  publish();
                }
                checkHold();
              });
    }
  }

  private void publish() {
    Freshness freshness =
        mirror.isLive() || !first.isDone()
            ? new Freshness.Live(mirror.revision())
            : current.freshness();
    List<Instance> visible = guard.visible();
    boolean isSame = isKnown && visible.equals(current.instances());
    isKnown = true;
    setSnapshot(new ServiceSnapshot(service, visible, guard.held(), freshness), isSame);
    first.complete(current);
    saveLater();
  }

  /**
   * Stops following etcd; on the loop.
   *
   * @return completes when the last change is in the file
   */
  CompletableFuture<Void> close() {
    save();
    failures.close();
    metrics.closed(this);
    listeners.close();
    conditions.close();
    isClosed = true;
    closeHooks.forEach(Runnable::run);
    holding.cancel();
    mirror.close();
    first.completeExceptionally(new IllegalStateException("the view is closed"));
    return writes;
  }
}
