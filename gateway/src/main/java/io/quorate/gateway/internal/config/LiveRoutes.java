package io.quorate.gateway.internal.config;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.core.retry.Retry;
import io.quorate.core.time.Timers;
import io.quorate.gateway.GatewayConfigException;
import io.quorate.gateway.internal.builtin.BuiltinServices;
import io.quorate.gateway.internal.call.Backend;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.call.SplitChannel;
import io.quorate.gateway.internal.call.UpstreamErrors;
import io.quorate.gateway.internal.config.Upstreams.Way;
import io.quorate.gateway.internal.edge.Edge;
import io.quorate.gateway.internal.guard.AccessControl;
import io.quorate.gateway.internal.guard.Guards;
import io.quorate.gateway.internal.json.JsonSettings;
import io.quorate.gateway.internal.proxy.HttpRoute;
import io.quorate.gateway.internal.proxy.HttpRoutes;
import io.quorate.gateway.internal.proxy.HttpUpstreams;
import io.quorate.resilience.PolicyConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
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
      Retry.exponential(Duration.ofMillis(200), Duration.ofSeconds(3));

  private static final Duration ASK_AGAIN = Duration.ofSeconds(30);

  /** All that one request sees of the file. */
  record Revision(long number, Edge edge, RouteTable table, AccessControl docsGuard) {}

  private final List<ClientInterceptor> filters;

  /** How often it is asked whether descriptors have changed. */
  private final Duration askAgain;

  private final Timers timers = Timers.system("quorate-gateway");
  private final ReentrantLock lock = new ReentrantLock();
  private final BuiltinServices builtin = new BuiltinServices();
  private volatile @Nullable Revision revision;

  // What follows is guarded by the lock.
  private final Upstreams upstreams;
  private final Guards guards = new Guards();
  private final Descriptors descriptors;
  private final HttpUpstreams httpUpstreams;
  private Set<Way> used = Set.of();
  private HttpRoutes httpRoutes = HttpRoutes.NONE;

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
    this.httpUpstreams = new HttpUpstreams(meters);
    this.descriptors = new Descriptors(upstreams);
    this.filters =
        filters.isEmpty()
            ? filters
            : Stream.concat(Stream.of(Backend.KEEPS_EXCHANGE), filters.stream()).toList();
    this.askAgain = askAgain;
  }

  @Override
  public RouteTable get() {
    return revision().table;
  }

  BuiltinServices builtin() {
    return builtin;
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
      httpUpstreams.keep(httpRoutes);
      throw e;
    } finally {
      lock.unlock();
    }
  }

  /** Changes nothing until the whole configuration has been validated. */
  private void build(GatewayFile file, int attempt, int number) {
    Optional<RegistryAccess> etcd =
        checked("etcd.tls", () -> file.etcd().map(RegistryAccess::load));
    Set<Way> ways = new HashSet<>();
    RouteTable.Builder routes = services(file, ways, number != changes);
    HttpRoutes http =
        httpUpstreams.table(file.routes(), guards, () -> upstreams.registry(etcd.orElseThrow()));
    builtin.addTo(routes, file.builtin(), guards, this);
    RouteTable table = routes.fallback(http::handle, http.lines()).build();
    AccessControl docs = guards.of(file.edge().docsRules());

    revision = new Revision(revision == null ? 1 : revision().number + 1, file.edge(), table, docs);
    builtin.serve(file.services().stream().map(ServiceRoute::name).collect(Collectors.toSet()));
    changes = number;
    used = Set.copyOf(ways);
    httpRoutes = http;
    httpUpstreams.keep(http);
    upstreams.keep(used);
    upstreams.keepRegistry(etcd);
    guards.keep(
        Stream.concat(
                file.services().stream().flatMap(ServiceRoute::guards),
                file.routes().stream().flatMap(HttpRoute::guards))
            .collect(Collectors.toSet()));
    if (table.unknown().isEmpty()) {
      askLater(file, askAgain, 1);
    } else {
      askLater(file, pause(attempt), attempt + 1);
    }
  }

  /**
   * Starts a table with the gRPC services.
   *
   * @param ways receives the channels that they use
   * @param isNew whether the file has just been loaded, rather than its descriptors refreshed
   */
  private RouteTable.Builder services(GatewayFile file, Set<Way> ways, boolean isNew) {
    var backends = new IdentityHashMap<ServiceRoute, Backend>();
    Map<String, String> unknown = new HashMap<>();
    var known = new IdentityHashMap<ServiceRoute, ServiceDescriptor>();
    List<FileDescriptor> types = new ArrayList<>();
    for (ServiceRoute route : file.services()) {
      Backend backend = checked(route, () -> backend(route, file, ways));
      backends.put(route, backend);
      if (route.isTranscoded()) {
        Channel channel = open(route.target(), route.policy(), route, file, ways);
        Backend direct = new Backend(channel, backend.guard());
        checked(
                route,
                () ->
                    Optional.ofNullable(descriptors.of(route, file.etcd(), direct, unknown, types)))
            .ifPresent(descriptor -> known.put(route, descriptor));
      }
    }
    RouteTable.Builder routes =
        new RouteTable.Builder(file.json().apply(JsonSettings.ofFiles(types)));
    for (ServiceRoute route : file.services()) {
      Backend backend = requireNonNull(backends.get(route));
      ServiceDescriptor descriptor = known.get(route);
      if (!route.isTranscoded()) {
        routes.addPassedThrough(route.name(), backend);
      } else if (descriptor == null) {
        routes.addUnknown(route.name(), backend, unknown.getOrDefault(route.name(), ""));
      } else {
        checkMethods(route, descriptor, isNew);
        checked(route, () -> routes.add(descriptor, backend, route.rules()));
      }
      route.methods().forEach(rule -> routes.describe(rule.line()));
    }
    return routes;
  }

  /** A misspelled rule would leave its method unprotected; a method may also have been removed. */
  private static void checkMethods(ServiceRoute route, ServiceDescriptor service, boolean isNew) {
    for (MethodRule rule : route.methods()) {
      String name = rule.method().substring(rule.method().indexOf('/') + 1);
      if (service.findMethodByName(name) == null) {
        String why =
            "%srules: \"%s\" (expected: a method of %s)"
                .formatted(rule.place(), name, route.name());
        if (isNew) {
          throw new GatewayConfigException(why);
        }
        LOG.warn("gateway.rule.unused why={}", why);
      }
    }
  }

  private Backend backend(ServiceRoute route, GatewayFile file, Set<Way> ways) {
    Channel channel = filtered(route, route.policy(), file, ways);
    Map<String, Backend> methods = new HashMap<>();
    for (MethodRule rule : route.methods()) {
      Channel own =
          rule.policy().equals(route.policy())
              ? channel
              : filtered(route, rule.policy(), file, ways);
      methods.put(rule.method(), new Backend(own, guards.of(rule.guard()), rule.calls(), Map.of()));
    }
    return new Backend(channel, guards.of(route.guard()), route.calls(), methods);
  }

  /** A call passes the header rules, then the filters, then the choice of a version. */
  private Channel filtered(
      ServiceRoute route, Optional<PolicyConfig> policy, GatewayFile file, Set<Way> ways) {
    Function<String, Channel> to =
        target ->
            ClientInterceptors.intercept(
                open(target, policy, route, file, ways),
                new UpstreamErrors(target, file.edge().limits().messageBytes()));
    Channel present = to.apply(route.target());
    Channel split =
        route
            .next()
            .<Channel>map(
                next ->
                    new SplitChannel(route.name(), next.canary(), present, to.apply(next.target())))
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

  private Channel open(
      String target,
      Optional<PolicyConfig> policy,
      ServiceRoute route,
      GatewayFile file,
      Set<Way> ways) {
    Way way = Way.of(target, policy, route, file);
    ways.add(way);
    return upstreams.channel(way);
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
    return checked(route.place() + route.name(), step);
  }

  private static <T> T checked(String place, Supplier<T> step) {
    try {
      return step.get();
    } catch (IllegalArgumentException e) {
      throw new GatewayConfigException(place + ": " + e.getMessage());
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      timers.close();
      httpUpstreams.close();
      upstreams.close();
    } finally {
      lock.unlock();
    }
  }
}
