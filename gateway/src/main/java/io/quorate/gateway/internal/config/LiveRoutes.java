package io.quorate.gateway.internal.config;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.core.retry.Retry;
import io.quorate.core.time.Timers;
import io.quorate.gateway.GatewayConfigException;
import io.quorate.gateway.internal.call.Backend;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.call.SplitChannel;
import io.quorate.gateway.internal.config.Upstreams.Way;
import io.quorate.gateway.internal.edge.Edge;
import io.quorate.gateway.internal.guard.AccessControl;
import io.quorate.gateway.internal.guard.Guards;
import io.quorate.gateway.internal.json.JsonSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes that are in force. A change replaces all of them at once, or none if anything about it
 * is wrong. Services that cannot be asked for their descriptors yet are asked again; until then
 * only clients of gRPC reach them, or all by the descriptor that was known before.
 */
public final class LiveRoutes implements Supplier<RouteTable>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LiveRoutes.class);
  private static final Retry ASKING =
      Retry.exponential(Duration.ofMillis(200), Duration.ofSeconds(20));

  private static final Duration ASK_AGAIN = Duration.ofSeconds(30);

  /** All that one request sees of the file. */
  record Revision(long number, Edge edge, RouteTable table) {}

  private final List<ClientInterceptor> filters;

  /** How often it is asked whether descriptors have changed. */
  private final Duration askAgain;

  private final Timers timers = Timers.system("quorate-gateway");
  private final ReentrantLock lock = new ReentrantLock();
  private volatile @Nullable Revision revision;

  // What follows is guarded by the lock.
  private final Upstreams upstreams;
  private final Guards guards = new Guards();
  private final Descriptors descriptors;
  private Set<Way> used = Set.of();

  /** How many changes there were: an old one must not ask any more. */
  private int changes;

  private Timers.Timer next = () -> {};
  private boolean isClosed;

  /**
   * No routes yet.
   *
   * @param meters for the policies of services
   * @param filters for the calls of all services
   */
  public LiveRoutes(MeterRegistry meters, List<ClientInterceptor> filters) {
    this(meters, filters, ASK_AGAIN);
  }

  LiveRoutes(MeterRegistry meters, List<ClientInterceptor> filters, Duration askAgain) {
    this.upstreams = new Upstreams(timers, meters);
    this.descriptors = new Descriptors(upstreams);
    this.filters = filters;
    this.askAgain = askAgain;
  }

  @Override
  public RouteTable get() {
    return revision().table;
  }

  /** There is one after the first {@link #change}. */
  Revision revision() {
    return requireNonNull(revision, "revision");
  }

  /**
   * Takes other routes.
   *
   * @throws GatewayConfigException if something about them is wrong; then nothing changes
   */
  public void change(GatewayFile file) {
    lock.lock();
    try {
      if (isClosed) {
        throw new IllegalStateException("gateway: closed (expected: open)");
      }
      build(file, 1, changes + 1);
    } catch (GatewayConfigException e) {
      upstreams.keep(used);
      throw e;
    } finally {
      lock.unlock();
    }
  }

  /** Nothing is changed before all of it is known to be right. */
  private void build(GatewayFile file, int attempt, int number) {
    Set<Way> ways = new HashSet<>();
    var backends = new IdentityHashMap<ServiceRoute, Backend>();
    Map<String, String> unknown = new HashMap<>();
    var known = new IdentityHashMap<ServiceRoute, ServiceDescriptor>();
    for (ServiceRoute route : file.services()) {
      Channel channel = open(route, route.target(), file, ways);
      AccessControl guard = checked(route, () -> guards.of(route.guard()));
      backends.put(route, new Backend(filtered(route, channel, file, ways), guard));
      if (route.isTranscoded()) {
        Backend direct = new Backend(channel, guard);
        checked(
                route,
                () -> Optional.ofNullable(descriptors.of(route, file.etcd(), direct, unknown)))
            .ifPresent(descriptor -> known.put(route, descriptor));
      }
    }
    RouteTable.Builder routes =
        new RouteTable.Builder(
            JsonSettings.of(
                file.services().stream().map(known::get).filter(Objects::nonNull).toList()));
    for (ServiceRoute route : file.services()) {
      Backend backend = requireNonNull(backends.get(route));
      ServiceDescriptor descriptor = known.get(route);
      if (!route.isTranscoded()) {
        routes.addPassedThrough(route.name(), backend);
      } else if (descriptor == null) {
        routes.addUnknown(route.name(), backend, unknown.getOrDefault(route.name(), ""));
      } else {
        checked(route, () -> routes.add(descriptor, backend, route.rules()));
      }
    }
    revision =
        new Revision(revision == null ? 1 : revision().number + 1, file.edge(), routes.build());
    changes = number;
    used = Set.copyOf(ways);
    upstreams.keep(used);
    guards.keep(file.services().stream().map(ServiceRoute::guard).collect(Collectors.toSet()));
    if (unknown.isEmpty()) {
      askLater(file, askAgain, 1);
    } else {
      askLater(file, pause(attempt), attempt + 1);
    }
  }

  /** A call passes the rules for headers, then the filters, then the choice of a version. */
  private Channel filtered(ServiceRoute route, Channel present, GatewayFile file, Set<Way> ways) {
    Channel split =
        route
            .next()
            .<Channel>map(
                next ->
                    new SplitChannel(
                        route.name(),
                        next.canary(),
                        present,
                        open(route, next.target(), file, ways)))
            .orElse(present);
    return ClientInterceptors.interceptForward(
        split, Stream.concat(route.headers().stream(), filters.stream()).toList());
  }

  private static Duration pause(int attempt) {
    return ASKING.pauseAfter(attempt, ThreadLocalRandom.current().nextLong());
  }

  private void askLater(GatewayFile file, Duration pause, int attempt) {
    int number = changes;
    next.cancel();
    next =
        timers.after(pause, () -> Thread.ofVirtual().start(() -> askAgain(file, attempt, number)));
  }

  private Channel open(ServiceRoute route, String target, GatewayFile file, Set<Way> ways) {
    Way way = checked(route, () -> Way.of(target, route, file));
    ways.add(way);
    return checked(route, () -> upstreams.channel(way));
  }

  private void askAgain(GatewayFile file, int attempt, int number) {
    lock.lock();
    try {
      if (!isClosed && number == changes) {
        build(file, attempt, number);
      }
    } catch (GatewayConfigException e) {
      LOG.error("gateway.routes.refused why={}", e.getMessage());
      askLater(file, askAgain, attempt + 1);
    } finally {
      lock.unlock();
    }
  }

  private static <T> T checked(ServiceRoute route, Supplier<T> step) {
    try {
      return step.get();
    } catch (IllegalArgumentException e) {
      throw new GatewayConfigException(route.place() + route.name() + ": " + e.getMessage());
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      timers.close();
      upstreams.close();
    } finally {
      lock.unlock();
    }
  }
}
