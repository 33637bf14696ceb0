package io.quorate.registry.grpc;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.NameResolver.ConfigOrError;
import io.grpc.Status;
import io.quorate.core.internal.Internal;
import io.quorate.core.time.Ticker;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The load-balancing policy {@code registry_least_loaded}. It distributes calls in proportion to
 * the instances' weights, diverts them from instances that are slow or failing, and prefers the
 * client's zone. Channels to {@code registry:///…} use it by default. It also works with other name
 * resolvers, whose addresses all have the same weight.
 */
@Internal
public final class LeastLoadedLoadBalancerProvider extends LoadBalancerProvider {
  static final String NAME = "registry_least_loaded";
  static final String ZONE = "zone";
  private static final int PRIORITY = 5;

  /** Creates the provider. gRPC's service loader calls this; applications need not. */
  public LeastLoadedLoadBalancerProvider() {}

  @Override
  public boolean isAvailable() {
    return true;
  }

  @Override
  public int getPriority() {
    return PRIORITY;
  }

  @Override
  public String getPolicyName() {
    return NAME;
  }

  @Override
  public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
    return new LeastLoadedLoadBalancer(
        helper, Ticker.system(), bound -> ThreadLocalRandom.current().nextInt(bound));
  }

  /** Parses the only setting, {@code zone}: the zone whose servers are preferred. */
  @Override
  public ConfigOrError parseLoadBalancingPolicyConfig(Map<String, ?> config) {
    Object zone = config.get(ZONE);
    return zone == null || zone instanceof String
        ? ConfigOrError.fromConfig(zone == null ? "" : zone)
        : ConfigOrError.fromError(
            Status.INVALID_ARGUMENT.withDescription(
                "zone: %s (expected: a string)".formatted(zone)));
  }
}
