package io.quorate.gateway.internal.proxy;

import io.netty.util.NetUtil;
import io.quorate.registry.Freshness;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import io.quorate.registry.ServiceSnapshot;
import io.quorate.registry.ServiceView;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Follows the addresses of a target. Names are resolved on a virtual thread, every few seconds and
 * whenever the registry reports a change; a name that fails to resolve keeps its last addresses.
 *
 * <p>The interval is 2 s, and lookups go through the JVM's cache ({@code
 * networkaddress.cache.ttl}).
 */
final class Discovery {
  private static final Duration REFRESH = Duration.ofSeconds(2);

  /**
   * A server.
   *
   * @param name the name that its certificate must have
   * @param isNear whether it is in the gateway's zone
   */
  record Server(InetSocketAddress address, String name, boolean isNear) {}

  /** Receives the results, one at a time. */
  interface Listener {
    /**
     * Replaces the servers.
     *
     * @param weights 0 for a server that is used only when no other is available
     * @param problem why servers may be missing; empty if there is no known reason
     */
    void update(Map<Server, Integer> weights, String problem);
  }

  /** Looks up a DNS name. */
  interface Resolver {
    InetAddress[] resolve(String host) throws UnknownHostException;
  }

  private final HttpTarget target;
  private final @Nullable ServiceView view;
  private final @Nullable String zone;
  private final Resolver resolver;
  private final Duration refresh;
  private final Semaphore changes = new Semaphore(0);
  private volatile boolean isClosed;
  private Map<String, InetAddress[]> resolved = Map.of();
  private String problem = "";

  Discovery(HttpTarget target, @Nullable Registry registry) {
    this(target, registry, InetAddress::getAllByName, REFRESH);
  }

  Discovery(HttpTarget target, @Nullable Registry registry, Resolver resolver, Duration refresh) {
    this.target = target;
    this.view = registry == null ? null : registry.view(target.service());
    this.zone = registry == null ? null : registry.config().zone();
    this.resolver = resolver;
    this.refresh = refresh;
  }

  void start(Listener listener) {
    if (view != null) {
      view.onChange(snapshot -> changes.release());
      view.onFailure(why -> changes.release());
    } else if (target.addresses().stream()
        .allMatch(
            each -> NetUtil.createByteArrayFromIpAddressString(each.getHostString()) != null)) {
      report(listener);
      return;
    }
    Thread.ofVirtual().name("quorate-gateway-discovery").start(() -> follow(listener));
  }

  private void follow(Listener listener) {
    try {
      // The first report is made even after a close, because requests may be waiting for it.
      do {
        changes.drainPermits();
        report(listener);
        changes.tryAcquire(refresh.toNanos(), TimeUnit.NANOSECONDS);
      } while (!isClosed);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (view != null && view.current().freshness() instanceof Freshness.Unknown) {
      listener.update(Map.of(), "the route was removed before the registry responded");
    }
  }

  private void report(Listener listener) {
    Map<Server, Integer> weights = new LinkedHashMap<>();
    Map<String, InetAddress[]> current = new HashMap<>();
    problem = view == null ? "" : view.failure().orElse("");
    for (InetSocketAddress each : target.addresses()) {
      for (InetAddress address : current.computeIfAbsent(each.getHostString(), this::resolve)) {
        weights.put(
            new Server(new InetSocketAddress(address, each.getPort()), each.getHostString(), false),
            1);
      }
    }
    if (view != null) {
      ServiceSnapshot snapshot = view.current();
      if (snapshot.freshness() instanceof Freshness.Unknown && problem.isEmpty()) {
        return;
      }
      for (Instance each : snapshot.serving()) {
        Integer port = each.ports().get(target.isEncrypted() ? "https" : "http");
        if (port != null && each.metadata().entrySet().containsAll(target.metadata().entrySet())) {
          InetAddress[] addresses = current.computeIfAbsent(each.host(), this::resolve);
          // An instance is one server: its further addresses are only fallbacks.
          for (int i = 0; i < addresses.length; i++) {
            Server server =
                new Server(
                    new InetSocketAddress(addresses[i], port),
                    target.service(),
                    each.zone().equals(zone));
            weights.merge(server, i > 0 || snapshot.isHeld(each) ? 0 : each.weight(), Math::max);
          }
        }
      }
    }
    resolved = current;
    listener.update(weights, problem);
  }

  private InetAddress[] resolve(String host) {
    try {
      return resolver.resolve(host);
    } catch (UnknownHostException e) {
      problem = e.toString();
      return resolved.getOrDefault(host, new InetAddress[0]);
    }
  }

  void close() {
    isClosed = true;
    changes.release();
    if (view != null) {
      view.close();
    }
  }
}
