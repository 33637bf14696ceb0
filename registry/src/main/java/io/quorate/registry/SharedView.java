package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.quorate.core.time.Timers;
import io.quorate.etcd.api.KeyValue;
import io.quorate.registry.internal.EventLoop;
import io.quorate.registry.internal.KeyMirror;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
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
 * The instances of a service as this process knows them, for all its views of that service: however
 * many there are, etcd is read and watched once.
 */
final class SharedView {
  private static final Logger log = LoggerFactory.getLogger(SharedView.class);
  private static final Duration CHECK_HOLD = Duration.ofSeconds(1);
  private static final long LIVE = Long.MIN_VALUE;

  /** Changes within this time are written to the file together. */
  private static final Duration SAVE = Duration.ofSeconds(1);

  private final EventLoop loop;
  private final InstantSource clock;
  private final Executor executor;
  private final String service;
  private final ByteString prefix;
  private final LossGuard guard;
  private final Follower follower;
  private final KeyMirror mirror;
  private final RegistryMetrics metrics;
  private final CompletableFuture<ServiceSnapshot> first = new CompletableFuture<>();
  private final Listeners<ServiceSnapshot> listeners;

  /** Also told when only the freshness has changed, or how many instances are held. */
  private final Listeners<ServiceSnapshot> conditions;

  /** What waits for a condition, and ends with this. */
  private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();

  private volatile boolean isClosed;

  /** By id: as they were registered, what operators have ordered, and both together. */
  private final Map<String, Instance> registered = new HashMap<>();

  private final Map<String, Instance.Status> orders = new HashMap<>();
  private final SortedMap<String, Instance> instances = new TreeMap<>();
  private final @Nullable Path file;
  private Timers.Timer holding = () -> {};
  private boolean isKnown;

  /** Whether the file is to be written soon. */
  private boolean isSaving;

  private volatile ServiceSnapshot current;

  /** Since when etcd is not followed; {@link #LIVE} while it is. */
  private volatile long staleSinceNanos;

  /** How many views there are; guarded by the map of the registry. */
  int users;

  private boolean isBegun;

  /**
   * Nothing is known yet.
   *
   * @param executor calls the listeners
   * @param mirrors makes a copy of the keys with the prefix
   * @param file keeps the instances for a start without etcd; null for none
   */
  SharedView(
      EventLoop loop,
      InstantSource clock,
      Executor executor,
      String service,
      ByteString prefix,
      Duration hold,
      Function<KeyMirror.Listener, KeyMirror> mirrors,
      @Nullable Path file,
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
    this.prefix = prefix;
    guard = new LossGuard(hold);
    current = new ServiceSnapshot(service, List.of(), 0, new Freshness.Unknown());
    follower = new Follower();
    mirror = mirrors.apply(follower);
  }

  /** Idempotent; on the loop. */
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

  /** For how long etcd was not followed; any thread. */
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

  /** See {@link ServiceView#when}. */
  AutoCloseable onState(Consumer<? super ServiceSnapshot> listener) {
    return conditions.add(loop, listener, () -> isKnown ? current : null);
  }

  /**
   * Runs a task when nothing is told any more.
   *
   * @return forgets it
   */
  Runnable atEnd(Runnable task) {
    waiting.add(task);
    if (isClosed) {
      task.run();
    }
    return () -> waiting.remove(task);
  }

  private static <T> void put(Map<String, T> map, String id, @Nullable T value) {
    if (value == null) {
      map.remove(id);
    } else {
      map.put(id, value);
    }
  }

  private final class Follower implements KeyMirror.Listener {
    @Override
    public void changed(NavigableSet<ByteString> keys) {
      for (ByteString key : keys) {
        String name = key.substring(prefix.size()).toStringUtf8();
        String id = name.split("/", 2)[0];
        KeyValue value = mirror.keys().get(key);
        try {
          if (name.endsWith(DrainMarker.SUFFIX)) {
            put(orders, id, value == null ? null : DrainMarker.read(value.getValue()).order());
          } else {
            put(
                registered,
                id,
                value == null ? null : StoredInstance.read(value.getValue()).instance(service, id));
          }
        } catch (RuntimeException unreadable) {
          // The others are served. An instance that was readable before stays as it was.
          log.error(
              "registry.instance.unreadable key={} why={}",
              key.toStringUtf8(),
              unreadable.getMessage());
        }
        Instance instance = registered.get(id);
        Instance.Status order = orders.get(id);
        put(instances, id, instance == null || order == null ? instance : instance.status(order));
      }
      guard.update(instances, loop.nanos());
      publish();
      checkHold();
    }

    @Override
    public void live(boolean isLive) {
      if (isLive) {
        staleSinceNanos = LIVE;
      } else if (staleSinceNanos == LIVE) {
        staleSinceNanos = loop.nanos();
      }
      if (!first.isDone()) {
        if (!isKnown && file != null) {
          SavedInstances.read(file).ifPresent(SharedView.this::use);
        }
        return;
      }
      show(
          new ServiceSnapshot(
              service,
              current.instances(),
              current.held(),
              isLive
                  ? new Freshness.Live(mirror.revision())
                  : new Freshness.Stale(mirror.revision(), clock.instant())),
          true);
    }
  }

  private void show(ServiceSnapshot now, boolean isSame) {
    current = now;
    conditions.tell(now);
    if (!isSame) {
      listeners.tell(now);
    }
  }

  private void use(SavedInstances saved) {
    Map<String, Instance> known = new TreeMap<>();
    saved
        .instances()
        .forEach(
            (id, each) -> {
              try {
                known.put(id, each.instance(service, id));
              } catch (RuntimeException unreadable) {
                log.error(
                    "registry.instance.unreadable key={} why={}", id, unreadable.getMessage());
              }
            });
    isKnown = true;
    show(
        new ServiceSnapshot(
            service, List.copyOf(known.values()), 0, new Freshness.Saved(saved.at())),
        false);
  }

  private void saveLater(Path to) {
    if (!isSaving) {
      isSaving = true;
      loop.after(
          SAVE,
          () -> {
            isSaving = false;
            Map<String, StoredInstance> stored = new TreeMap<>();
            instances.forEach((id, each) -> stored.put(id, StoredInstance.of(each, "", 0)));
            SavedInstances saved = new SavedInstances(clock.instant(), stored);
            executor.execute(() -> saved.write(to));
          });
    }
  }

  private void checkHold() {
    holding.cancel();
    if (guard.held() > 0) {
      holding =
          loop.after(
              CHECK_HOLD,
              () -> {
                if (guard.pass(loop.nanos())) {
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
    List<Instance> shown = guard.shown();
    boolean isSame = isKnown && shown.equals(current.instances());
    isKnown = true;
    show(new ServiceSnapshot(service, shown, guard.held(), freshness), isSame);
    first.complete(current);
    if (file != null) {
      saveLater(file);
    }
  }

  /** On the loop. */
  void close() {
    metrics.closed(this);
    listeners.close();
    conditions.close();
    isClosed = true;
    waiting.forEach(Runnable::run);
    holding.cancel();
    mirror.close();
    first.completeExceptionally(new IllegalStateException("view: closed"));
  }
}
