package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServiceSnapshotTest {
  private static final Instance NEAR = Instance.of("orders", "near").zone("a").weight(100);
  private static final Instance SMALL = Instance.of("orders", "small").zone("a").weight(25);
  private static final Instance FAR = Instance.of("orders", "far").zone("b").weight(100);
  private static final Instance LEAVING =
      Instance.of("orders", "leaving").zone("a").status(Instance.Status.DRAINING);

  private static Map<String, Integer> choices(Instance... instances) {
    int held = (int) Stream.of(instances).filter(each -> !each.metadata().isEmpty()).count();
    ServiceSnapshot snapshot =
        new ServiceSnapshot("orders", List.of(instances), held, new Freshness.Live(1));
    Random random = new Random(1);
    Map<String, Integer> chosen = new HashMap<>();
    for (int i = 0; i < 1_000; i++) {
      snapshot
          .choose(each -> each.zone().equals("a"), random)
          .ifPresent(each -> chosen.merge(each.host(), 1, Integer::sum));
    }
    return chosen;
  }

  @Test
  void instances_are_chosen_by_weight_from_the_same_zone() {
    Map<String, Integer> chosen = choices(NEAR, SMALL, FAR, LEAVING);
    assertThat(chosen).containsOnlyKeys("near", "small");
    assertThat(chosen.get("near")).isBetween(750, 850);
  }

  @Test
  void weight_zero_gets_calls_only_if_no_instance_has_a_weight() {
    assertThat(choices(NEAR.weight(0), SMALL.weight(1))).containsOnlyKeys("small");
    assertThat(choices(NEAR.weight(0), FAR)).containsOnlyKeys("far");
    assertThat(choices(NEAR.weight(0), SMALL.weight(0)).get("near")).isBetween(450, 550);
  }

  @Test
  void held_instances_are_the_last_resort() {
    Instance held = NEAR.metadata(ServiceSnapshot.HELD, "true");
    assertThat(choices(held, FAR)).containsOnlyKeys("far");
    assertThat(choices(held, SMALL.weight(0))).containsOnlyKeys("small");
    assertThat(choices(held, LEAVING)).containsOnlyKeys("near");
  }

  @Test
  void another_zone_is_used_if_no_preferred_instance_is_serving() {
    assertThat(choices(FAR, LEAVING)).containsOnlyKeys("far");
    assertThat(choices(LEAVING)).isEmpty();
  }
}
