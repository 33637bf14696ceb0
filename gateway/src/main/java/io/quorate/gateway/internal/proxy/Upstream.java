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
import java.util.Arrays;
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

  /** 2³² divided by the golden ratio: its multiples are spread evenly over any range. */
  private static final int GOLDEN = 0x9E3779B9;

  /**
   * The endpoints at one moment.
   *
   * @param primary those with a weight
   * @param candidates the primary ones, followed by the others
   * @param sums the running totals of their weights; empty if the weights are equal
   */
  @SuppressWarnings("ArrayRecordComponent") // Private, and never compared.
  private record Members(
      Map<Discovery.Server, Endpoint> all,
      List<Endpoint> primary,
      List<Endpoint> candidates,
      long[] sums,
      String problem) {}

  private final HttpTarget target;
  private final @Nullable SslContext tls;
  private final Optional<String> tlsName;
  private final Discovery discovery;
  private final EndpointHealth.Group health;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final AtomicInteger turn = new AtomicInteger();
  private final LogThrottle failures = new LogThrottle();
  private volatile Members members = new Members(Map.of(), List.of(), List.of(), new long[0], "");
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
    var primary =
        weights.entrySet().stream().filter(each -> each.getValue() > 0 || !hasWeights).toList();
    long[] sums = primary.stream().mapToLong(Map.Entry::getValue).toArray();
    boolean areEqual = Arrays.stream(sums).distinct().count() <= 1;
    Arrays.parallelPrefix(sums, Long::sum);
    List<Endpoint> weighted =
        primary.stream().map(each -> requireNonNull(all.get(each.getKey()))).toList();
    members =
        new Members(
            all,
            weighted,
            Stream.concat(weighted.stream(), all.values().stream()).distinct().toList(),
            areEqual ? new long[0] : sums,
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
    return visits.select(() -> now.primary.get(draw(now)), rest, Endpoint::health);
  }

  private int draw(Members now) {
    int number = turn.getAndIncrement();
    if (now.sums.length == 0) {
      return Integer.remainderUnsigned(number, now.primary.size());
    }
    long point = (Integer.toUnsignedLong(number * GOLDEN) * now.sums[now.sums.length - 1]) >>> 32;
    int found = Arrays.binarySearch(now.sums, point + 1);
    return found < 0 ? -found - 1 : found;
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
