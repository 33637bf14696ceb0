package io.quorate.gateway.internal.proxy;

import io.quorate.gateway.GatewayConfigException;
import io.quorate.gateway.internal.guard.Guards;
import io.quorate.gateway.internal.http.ClientTls;
import io.quorate.registry.Registry;
import io.quorate.resilience.Policy;
import io.quorate.resilience.PolicyConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Owns the connection pools and policies of HTTP routes, so that they survive reloads. Routes with
 * the same target share them. Not thread-safe.
 */
public final class HttpUpstreams implements AutoCloseable {
  private record UpstreamKey(
      HttpTarget target, @Nullable ClientTls tls, @Nullable Registry registry) {}

  private record PolicyKey(HttpTarget target, PolicyConfig config) {}

  private final Map<UpstreamKey, Upstream> upstreams = new ConcurrentHashMap<>();
  private final Map<PolicyKey, Policy> policies = new HashMap<>();

  /**
   * Builds a table. Call {@link #keep} afterwards, whether it has succeeded or not.
   *
   * @param registry called only for targets in the registry
   * @throws GatewayConfigException if a file that a route names is unusable
   */
  public HttpRoutes table(List<HttpRoute> routes, Guards guards, Supplier<Registry> registry) {
    List<HttpRoutes.Binding> bindings = new ArrayList<>();
    for (HttpRoute route : routes) {
      try {
        ClientTls tls = route.tls().get();
        for (HttpRoute.Rule rule : route.rules()) {
          bindings.add(
              new HttpRoutes.Binding(
                  route,
                  rule,
                  guards.of(rule.guard()),
                  backend(route.target(), tls, rule, registry),
                  route
                      .split()
                      .map(split -> backend(split.target(), tls, rule, registry))
                      .orElse(null)));
        }
      } catch (IllegalArgumentException e) {
        throw new GatewayConfigException(route.place() + route.name() + ": " + e.getMessage());
      }
    }
    return new HttpRoutes(bindings);
  }

  private HttpRoutes.Backend backend(
      HttpTarget target, ClientTls tls, HttpRoute.Rule rule, Supplier<Registry> registry) {
    Upstream upstream =
        upstreams.computeIfAbsent(
            new UpstreamKey(
                target,
                target.isEncrypted() ? tls : null,
                target.usesRegistry() ? registry.get() : null),
            key -> new Upstream(key.target, key.tls, new Discovery(key.target, key.registry)));
    return new HttpRoutes.Backend(
        upstream,
        rule.policy()
            .map(config ->
                policies.computeIfAbsent(
                    new PolicyKey(target, config), key -> Policy.of(key.target.text(), key.config)))
            .orElse(null));
  }

  /** Returns the policies of a table, with their names. */
  public Stream<Map.Entry<String, Policy>> policies(HttpRoutes table) {
    Set<Policy> used = table.policies();
    return policies.entrySet().stream()
        .filter(each -> used.contains(each.getValue()))
        .map(each -> Map.entry(each.getKey().target.text(), each.getValue()));
  }

  /** Returns the number of endpoints that requests avoid. Thread-safe. */
  public long ejectedEndpoints() {
    return upstreams.values().stream().mapToLong(Upstream::ejectedEndpoints).sum();
  }

  /** Closes everything that the active table does not use. Requests in flight still complete. */
  public void keep(HttpRoutes active) {
    Set<Upstream> used =
        active.backends().map(HttpRoutes.Backend::upstream).collect(Collectors.toSet());
    upstreams.values().stream().filter(each -> !used.contains(each)).forEach(Upstream::close);
    upstreams.values().retainAll(used);
    policies.values().retainAll(active.policies());
  }

  @Override
  public void close() {
    keep(HttpRoutes.NONE);
  }
}
