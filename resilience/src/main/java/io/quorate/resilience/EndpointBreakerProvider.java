package io.quorate.resilience;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.NameResolver.ConfigOrError;
import io.grpc.Status;
import io.grpc.util.GracefulSwitchLoadBalancer;
import io.quorate.core.internal.Internal;
import io.quorate.core.internal.Minimum;
import io.quorate.core.time.Ticker;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The gRPC load-balancing policy {@code quorate_breaker}, which wraps another policy and gives each
 * endpoint a circuit breaker. Calls avoid endpoints whose breaker is open, but at most half of the
 * endpoints are ejected. Its settings are {@code childPolicy}, as gRPC defines it, and {@code
 * policy}, the text of a {@link PolicyConfig}.
 *
 * <pre>{@code
 * {"loadBalancingConfig": [{"quorate_breaker": {
 *   "policy": "failureRate=50%, window=50",
 *   "childPolicy": [{"round_robin": {}}]}}]}
 * }</pre>
 */
@Internal
public final class EndpointBreakerProvider extends LoadBalancerProvider {
  private static final String CHILDREN = "childPolicy";
  private static final String POLICY = "policy";
  private static final List<Map<String, ?>> ROUND_ROBIN = List.of(Map.of("round_robin", Map.of()));
  private static final int PRIORITY = 5;

  /** The parsed settings: those of the circuit breakers, and those of the child policy. */
  record Config(PolicyConfig policy, Object child) {}

  /** Returns the settings that apply when the policy is selected by name only. */
  static Config defaults() {
    return (Config)
        Objects.requireNonNull(
            new EndpointBreakerProvider().parseLoadBalancingPolicyConfig(Map.of()).getConfig());
  }

  /** Creates the provider. gRPC's service loader calls this; applications need not. */
  public EndpointBreakerProvider() {}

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
    return "quorate_breaker";
  }

  @Override
  public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
    Minimum.require(EndpointBreakerProvider.class, Minimum.GRPC_DISCOVERY);
    return new EndpointBreakers(helper, Ticker.system());
  }

  /** Parses the settings. The defaults are round robin and {@link PolicyConfig#defaults}. */
  @Override
  @SuppressWarnings("unchecked") // Each element is checked.
  public ConfigOrError parseLoadBalancingPolicyConfig(Map<String, ?> config) {
    Optional<String> unsupported = Minimum.GRPC_DISCOVERY.violation(EndpointBreakerProvider.class);
    if (unsupported.isPresent()) {
      return ConfigOrError.fromError(Status.FAILED_PRECONDITION.withDescription(unsupported.get()));
    }
    Object children = Objects.requireNonNullElse(config.get(CHILDREN), ROUND_ROBIN);
    if (!(children instanceof List<?> list) || !list.stream().allMatch(Map.class::isInstance)) {
      return invalid("%s: %s (expected: a list of policies)".formatted(CHILDREN, children));
    }
    Object text = Objects.requireNonNullElse(config.get(POLICY), "");
    if (!(text instanceof String policy)) {
      return invalid("%s: %s (expected: a string)".formatted(POLICY, text));
    }
    ConfigOrError child =
        GracefulSwitchLoadBalancer.parseLoadBalancingPolicyConfig((List<Map<String, ?>>) list);
    if (child.getError() != null) {
      return child;
    }
    try {
      return ConfigOrError.fromConfig(
          new Config(PolicyConfig.parse(policy), Objects.requireNonNull(child.getConfig())));
    } catch (IllegalArgumentException e) {
      return invalid(POLICY + ": " + e.getMessage());
    }
  }

  private static ConfigOrError invalid(String what) {
    return ConfigOrError.fromError(Status.INVALID_ARGUMENT.withDescription(what));
  }
}
