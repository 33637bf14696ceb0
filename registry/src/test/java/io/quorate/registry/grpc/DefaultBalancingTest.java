package io.quorate.registry.grpc;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The default load balancing config uses only policies that the gRPC in use has. */
final class DefaultBalancingTest {
  private static final String SUBSET = "random_subsetting_experimental";
  private static final String OUTLIERS = "outlier_detection_experimental";
  private static final String OWN = LeastLoadedLoadBalancerProvider.NAME;

  private static List<Object> policiesWith(String... names) {
    LoadBalancerRegistry available = new LoadBalancerRegistry();
    for (String name : names) {
      LoadBalancerProvider provider = LoadBalancerRegistry.getDefaultRegistry().getProvider(name);
      available.register(requireNonNull(provider));
    }
    List<Object> chain = new ArrayList<>();
    Object level = RegistryNameResolver.balancing(null, available);
    while (level instanceof List<?> policies) {
      Map.Entry<?, ?> only = ((Map<?, ?>) policies.getFirst()).entrySet().iterator().next();
      chain.add(only.getKey());
      level = ((Map<?, ?>) only.getValue()).get("childPolicy");
    }
    return chain;
  }

  @Test
  void a_missing_policy_is_left_out() {
    assertThat(policiesWith(SUBSET, OUTLIERS)).containsExactly(SUBSET, OUTLIERS, OWN);
    assertThat(policiesWith(OUTLIERS)).containsExactly(OUTLIERS, OWN);
    assertThat(policiesWith(SUBSET)).containsExactly(SUBSET, OWN);
    assertThat(policiesWith()).containsExactly(OWN);
  }
}
