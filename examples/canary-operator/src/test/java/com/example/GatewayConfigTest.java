package com.example;

import static com.example.DecisionTest.SPEC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.Status.Phase;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

@SuppressWarnings("NullAway") // A missing ConfigMap is passed as null on purpose.
final class GatewayConfigTest {
  private static final ConfigMap MAP = map("gateway.yaml", "services: [{name: web, to: v1:80}]");

  private static ConfigMap map(String key, String file) {
    return new ConfigMapBuilder()
        .withNewMetadata()
        .withName("gateway")
        .and()
        .addToData(key, file)
        .build();
  }

  private static ConfigMap apply(ConfigMap map, String uid, Phase phase) {
    return GatewayConfig.desired(map, uid, SPEC, Status.NEW.enter(phase, 20, ""));
  }

  private static void validate(String to, String gateway, List<Integer> steps, int timeout) {
    new Spec("map", "key", "web", to, List.of(gateway), steps, 1, 1, 1, 1, 60, timeout).validate();
  }

  @Test
  void repeating_a_pass_after_a_crash_changes_nothing() {
    ConfigMap split = apply(MAP, "a", Phase.Settling);
    for (Phase phase : List.of(Phase.Measuring, Phase.Promoting, Phase.RollingBack)) {
      ConfigMap once = apply(split, "a", phase);
      assertThat(apply(once, "a", phase)).isEqualTo(once);
    }
    assertThat(apply(split, "a", Phase.RollingBack)).isEqualTo(MAP);
  }

  @Test
  void a_rollout_leaves_the_canary_of_another_alone() {
    ConfigMap split = apply(MAP, "a", Phase.Settling);
    assertThat(apply(split, "b", Phase.RollingBack)).isEqualTo(split);
    for (Phase phase : List.of(Phase.Pending, Phase.Settling, Phase.Promoting)) {
      assertThatThrownBy(() -> apply(split, "b", phase))
          .hasMessage("spec.route: web (expected: a route without another canary)");
    }
  }

  @Test
  void a_rollback_succeeds_if_the_route_or_the_config_map_is_gone() {
    ConfigMap emptied =
        apply(MAP, "a", Phase.Settling).edit().addToData("gateway.yaml", "").build();
    assertThat(apply(emptied, "a", Phase.RollingBack)).isEqualTo(map("gateway.yaml", ""));
    assertThat(apply(null, "a", Phase.RollingBack)).isNull();
  }

  @Test
  void a_wrong_reference_is_reported_with_field_value_and_rule() {
    assertThatThrownBy(() -> apply(null, "a", Phase.Pending))
        .hasMessage("spec.configMap: gateway (expected: a ConfigMap in this namespace)");
    assertThatThrownBy(() -> apply(map("other.yaml", ""), "a", Phase.Pending))
        .hasMessage("spec.key: gateway.yaml (expected: one of [other.yaml])");
    assertThatThrownBy(() -> apply(map("gateway.yaml", "routes: ["), "a", Phase.Pending))
        .hasMessageStartingWith("spec.key: ")
        .hasMessageEndingWith("(expected: a file in YAML)");
  }

  @Test
  void a_wrong_value_is_reported_with_field_value_and_rule() {
    validate("registry:///web?version=2", "[::1]:9090", List.of(5, 50), 61);
    assertThatThrownBy(() -> validate("a\"}", "a:1", List.of(5), 61))
        .hasMessageStartingWith("spec.to: a\"} (expected: printable ASCII");
    assertThatThrownBy(() -> validate("a", "http://a:1", List.of(5), 61))
        .hasMessage("spec.gateways: http://a:1 (expected: HOST:PORT)");
    assertThatThrownBy(() -> validate("a", "a:1", List.of(5, 5), 61))
        .hasMessage("spec.steps: [5, 5] (expected: increasing percentages)");
    assertThatThrownBy(() -> validate("a", "a:1", List.of(5), 60))
        .hasMessage("spec.timeoutSeconds: 60 (expected: above intervalSeconds, 60)");
  }
}
