package io.quorate.registry.spring;

import io.quorate.registry.Registry;
import io.quorate.registry.ServiceSnapshot;
import io.quorate.registry.ServiceView;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One view for each service that the application has asked for.
 *
 * <p><b>Threads.</b> All methods may be called by any thread; none waits for etcd.
 */
final class ServiceViews implements AutoCloseable {
  private final Registry registry;
  private final Map<String, Followed> services = new ConcurrentHashMap<>();
  private final AtomicBoolean isAsking = new AtomicBoolean();
  private volatile SortedSet<String> names = new TreeSet<>();

  /**
   * A service.
   *
   * @param known completes when an instance takes calls, or when the time for that is over
   */
  private record Followed(ServiceView view, CompletableFuture<Void> known) {}

  ServiceViews(Registry registry) {
    this.registry = registry;
  }

  private Followed follow(String service) {
    return services.computeIfAbsent(
        service,
        name -> {
          ServiceView view = registry.view(name);
          return new Followed(
              view,
              view.when(now -> !now.serving().isEmpty())
                  .thenAccept(first -> {})
                  .completeOnTimeout(
                      null, registry.config().timeout().toNanos(), TimeUnit.NANOSECONDS));
        });
  }

  ServiceSnapshot current(String service) {
    return follow(service).view().current();
  }

  /**
   * Completes when {@link #current} has an instance that takes calls; in any case as long after the
   * first question as one call to etcd may take.
   */
  CompletableFuture<Void> known(String service) {
    return follow(service).known().copy();
  }

  /** What the application has asked for so far. */
  List<ServiceSnapshot> all() {
    return services.values().stream().map(each -> each.view().current()).toList();
  }

  /** The names of all services when etcd last answered; asks it again, for the next time. */
  SortedSet<String> names() {
    if (isAsking.compareAndSet(false, true)) {
      var unused =
          registry
              .services()
              .whenComplete(
                  (found, failed) -> {
                    if (failed == null) {
                      names = found;
                    }
                    isAsking.set(false);
                  });
    }
    return names;
  }

  @Override
  public void close() {
    services.values().forEach(each -> each.view().close());
  }
}
