package io.quorate.gateway.internal.proxy;

import static java.util.Objects.requireNonNull;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.util.NetUtil;
import io.quorate.core.time.Ticker;
import io.quorate.gateway.internal.health.EndpointHealth;
import io.quorate.gateway.internal.health.Visits;
import io.quorate.gateway.internal.http.ClientTls;
import io.quorate.gateway.internal.http.LogThrottle;
import io.quorate.gateway.internal.status.PercentText;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The endpoints of a target, with weighted round robin among the healthy ones. Thread-safe. */
final class Upstream {
  private static final Logger LOG = LoggerFactory.getLogger(Upstream.class);

  /** How many endpoints a request tries at most if the rest are known to be down. */
  private static final int TRIES_WHEN_DOWN = 3;

  /**
   * The endpoints at one moment.
   *
   * @param primary those with a weight
   * @param near the primary ones in the gateway's zone
   * @param candidates the primary ones, followed by the others
   */
  private record Members(
      Map<Discovery.Server, Endpoint> all,
      RoundRobin primary,
      RoundRobin near,
      List<Endpoint> candidates,
      String problem) {}

  private final HttpTarget target;
  private final @Nullable SslContext tls;
  private final Optional<String> tlsName;
  private final Discovery discovery;
  private final EndpointHealth.Group health;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final AtomicInteger turn = new AtomicInteger();
  private final LogThrottle failures = new LogThrottle();
  private volatile Members members =
      new Members(Map.of(), RoundRobin.EMPTY, RoundRobin.EMPTY, List.of(), "");
  private volatile boolean isClosed;

  Upstream(HttpTarget target, @Nullable ClientTls tls, Discovery discovery) {
    this.target = target;
    this.tls = tls == null ? null : tls.context(SslContextBuilder.forClient());
    this.tlsName = tls == null ? Optional.empty() : tls.name();
    this.discovery = discovery;
    this.health = new EndpointHealth.Group(target.text(), Ticker.system());
    discovery.start(this::update);
  }

  private void update(Map<Discovery.Server, Integer> weights, String problem) {
    Map<Discovery.Server, Endpoint> gone = new HashMap<>(members.all);
    Map<Discovery.Server, Endpoint> all = new LinkedHashMap<>();
    for (Discovery.Server server : weights.keySet()) {
      Endpoint known = gone.remove(server);
      all.put(
          server,
          known != null
              ? known
              : new Endpoint(server.address(), tls, tlsName.orElse(server.name()), health));
    }
    boolean hasWeights = weights.values().stream().anyMatch(weight -> weight > 0);
    Map<Endpoint, Integer> primary = new LinkedHashMap<>();
    Map<Endpoint, Integer> near = new LinkedHashMap<>();
    weights.forEach((server, weight) -> {
      Endpoint endpoint = requireNonNull(all.get(server));
      if (weight > 0 || !hasWeights) {
        primary.put(endpoint, weight);
        if (server.isNear()) {
          near.put(endpoint, weight);
        }
      }
    });
    members =
        new Members(
            all,
            new RoundRobin(primary),
            new RoundRobin(near),
            Stream.concat(primary.keySet().stream(), all.values().stream()).distinct().toList(),
            problem);
    gone.values().forEach(Endpoint::close);
    if (isClosed) {
      all.values().forEach(Endpoint::close);
    }
    ready.complete(null);
  }

  /** Returns a future that completes once the endpoints have been looked up for the first time. */
  CompletableFuture<Void> ready() {
    return ready;
  }

  /**
   * Picks the endpoint for an attempt.
   *
   * @param unreachable those that this attempt could not connect to
   * @return null if the request should give up
   */
  Visits.@Nullable Choice<Endpoint> pick(Visits visits, List<Endpoint> unreachable) {
    Members now = members;
    List<Endpoint> rest =
        unreachable.isEmpty()
            ? now.candidates
            : now.candidates.stream().filter(each -> !unreachable.contains(each)).toList();
    if (rest.isEmpty()
        || (unreachable.size() >= TRIES_WHEN_DOWN
            && rest.stream().allMatch(each -> each.health().isEjected()))) {
      return null;
    }
    RoundRobin balancer = now.near.hasHealthy() && visits.isFirst() ? now.near : now.primary;
    return visits.select(() -> balancer.draw(turn.getAndIncrement()), rest, Endpoint::health);
  }

  /** Ignores other zones while they get no request, which is the only way to end an ejection. */
  long ejectedEndpoints() {
    Members now = members;
    boolean usesAllZones = !now.near.hasHealthy();
    return now.all.entrySet().stream()
        .filter(each -> usesAllZones || each.getKey().isNear())
        .filter(each -> each.getValue().health().isEjected())
        .count();
  }

  /** Returns why {@link #pick} has found no endpoint at all. */
  String whyEmpty() {
    String problem = members.problem;
    return problem.isEmpty()
        ? "no serving instance with a port named " + (tls == null ? "http" : "https")
        : problem;
  }

  /** Logs a failure, at most once in 10 s for each endpoint. */
  void logFailure(String route, @Nullable Endpoint endpoint, String why) {
    long count = (endpoint == null ? failures : endpoint.failures()).count();
    if (count > 0) {
      LOG.warn(
          "gateway.upstream.failed route={} to={} endpoint={} count={} why={}",
          route,
          target.text(),
          endpoint == null ? "" : NetUtil.toSocketAddressString(endpoint.address()),
          count,
          PercentText.encode(why));
    }
  }

  /** Stops discovery and pooling. Requests that still hold this upstream can use it. */
  void close() {
    isClosed = true;
    discovery.close();
    members.all.values().forEach(Endpoint::close);
  }
}
