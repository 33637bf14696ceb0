package io.quorate.registry.grpc;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolver.ConfigOrError;
import io.quorate.testkit.sim.SimWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The policy {@code registry_least_loaded} with the clock and the random numbers of a simulation.
 * The real one measures latencies on the system clock, so a pause of the JVM shifts its traffic.
 * Each instance is registered with gRPC under a name of its own until it is closed.
 */
public final class SimulatedBalancing extends LoadBalancerProvider implements AutoCloseable {
  private static final AtomicInteger INSTANCES = new AtomicInteger();

  private final String name = "simulated_least_loaded_" + INSTANCES.incrementAndGet();
  private final SimWorld world;

  public SimulatedBalancing(SimWorld world) {
    this.world = world;
    LoadBalancerRegistry.getDefaultRegistry().register(this);
  }

  /** Returns a service config with the default policies, of which this replaces the last. */
  public Map<String, ?> serviceConfig() {
    Object defaults =
        RegistryNameResolver.balancing(null, LoadBalancerRegistry.getDefaultRegistry());
    return Map.of("loadBalancingConfig", substituteIn(defaults));
  }

  /** Returns a copy of a load balancing config in which this policy replaces the real one. */
  public Object substituteIn(Object config) {
    if (config instanceof List<?> policies) {
      return policies.stream().map(this::substituteIn).toList();
    }
    if (config instanceof Map<?, ?> settings) {
      Map<Object, Object> copy = new HashMap<>();
      settings.forEach((key, value) ->
          copy.put(
              key.equals(LeastLoadedLoadBalancerProvider.NAME) ? name : key, substituteIn(value)));
      return copy;
    }
    return config;
  }

  @Override
  public boolean isAvailable() {
    return true;
  }

  @Override
  public int getPriority() {
    return 0;
  }

  @Override
  public String getPolicyName() {
    return name;
  }

  @Override
  public ConfigOrError parseLoadBalancingPolicyConfig(Map<String, ?> config) {
    return new LeastLoadedLoadBalancerProvider().parseLoadBalancingPolicyConfig(config);
  }

  @Override
  public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
    return new LeastLoadedLoadBalancer(helper, world.ticker(), world.random()::below);
  }

  @Override
  public void close() {
    LoadBalancerRegistry.getDefaultRegistry().deregister(this);
  }
}
