package io.quorate.core.internal.grpc;

import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Registers the name resolvers and load balancers that gRPC has not found. It finds them through
 * {@code META-INF/services}, but a tool that packs an application into one jar keeps only the first
 * such file of each name by default. No registered provider is replaced. Thread-safe.
 */
public final class GrpcProviders {
  private static final String DNS = "io.grpc.internal.DnsNameResolverProvider";

  /** In order of preference. They are loaded by name, because most are not part of gRPC's API. */
  private static final List<Map.Entry<String, String>> POLICIES =
      List.of(
          Map.entry("pick_first", "io.grpc.internal.PickFirstLoadBalancerProvider"),
          Map.entry(
              "round_robin",
              "io.grpc.protobuf.services.internal.HealthCheckingRoundRobinLoadBalancerProvider"),
          Map.entry("round_robin", "io.grpc.util.SecretRoundRobinLoadBalancerProvider$Provider"),
          Map.entry(
              "outlier_detection_experimental",
              "io.grpc.util.OutlierDetectionLoadBalancerProvider"),
          Map.entry(
              "random_subsetting_experimental",
              "io.grpc.util.RandomSubsettingLoadBalancerProvider"));

  private GrpcProviders() {}

  /**
   * Restores gRPC's own providers, and checks that a channel has those that it needs.
   *
   * @param target null if the channel has a resolver of its own
   * @throws IllegalStateException if the target's resolver or the policy is missing
   */
  public static void require(@Nullable String target, String policy) {
    restore();
    if (target != null && !hasResolver(target.split(":", 2)[0]) && !hasResolver("dns")) {
      throw missing("name resolver dns");
    }
    if (!hasPolicy(policy)) {
      throw missing("load balancer " + policy);
    }
  }

  /** Restores gRPC's own providers, and those with these class names. */
  public static void restore(String resolver, String balancer) {
    restore();
    create(resolver, NameResolverProvider.class)
        .filter(provider -> !hasResolver(provider.getDefaultScheme()))
        .ifPresent(NameResolverRegistry.getDefaultRegistry()::register);
    create(balancer, LoadBalancerProvider.class)
        .filter(provider -> !hasPolicy(provider.getPolicyName()))
        .ifPresent(LoadBalancerRegistry.getDefaultRegistry()::register);
  }

  private static void restore() {
    if (!hasResolver("dns")) {
      create(DNS, NameResolverProvider.class)
          .ifPresent(NameResolverRegistry.getDefaultRegistry()::register);
    }
    for (Map.Entry<String, String> policy : POLICIES) {
      if (!hasPolicy(policy.getKey())) {
        create(policy.getValue(), LoadBalancerProvider.class)
            .ifPresent(LoadBalancerRegistry.getDefaultRegistry()::register);
      }
    }
  }

  private static boolean hasResolver(String scheme) {
    return NameResolverRegistry.getDefaultRegistry().getProviderForScheme(scheme) != null;
  }

  private static boolean hasPolicy(String name) {
    return LoadBalancerRegistry.getDefaultRegistry().getProvider(name) != null;
  }

  private static <T> Optional<T> create(String className, Class<T> type) {
    try {
      return Optional.of(
          Class.forName(className, true, type.getClassLoader())
              .asSubclass(type)
              .getConstructor()
              .newInstance());
    } catch (ReflectiveOperationException | LinkageError absent) {
      return Optional.empty();
    }
  }

  private static IllegalStateException missing(String provider) {
    return new IllegalStateException(
        ("gRPC's %s is missing. If the application is packed into one jar, merge the files in"
             + " META-INF/services, for example with Shade's ServicesResourceTransformer, and keep"
             + " the classes that they name")
            .formatted(provider));
  }
}
