package io.quorate.raft.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.disk.Choices;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.FaultPlan;
import io.quorate.testkit.disk.SimDisk;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests dropping one of two groups that share a store. */
class DropTest {
  private static StoreWorld twoGroups() {
    StoreWorld world = StoreWorld.opened(1, 2);
    world.hardState(1, 7, 2);
    world.hardState(2, 1, 1);
    for (int i = 0; i < 50; i++) {
      world.append(1, 1, 900);
      world.sync();
    }
    world.append(2, 1, 10);
    world.append(1, 1, 10);
    world.sync();
    return world;
  }

  @Test
  void dropping_a_group_frees_its_space_and_makes_its_id_reusable() {
    StoreWorld world = twoGroups();
    List<String> before = world.segments();
    world.store().drop(1, () -> {});
    assertThat(world.store().groups()).containsExactly(2);
    assertThat(world.segments()).doesNotContain(before.get(0), before.get(1));
    assertIdIsReusable(world);
  }

  private static void assertIdIsReusable(StoreWorld world) {
    world.close();
    world.groups.put(1, new StoreWorld.Group(1));
    world.reopen();
    world.hardState(1, 1, 3);
    world.append(1, 1, 10);
    world.restart();
    assertThat(world.group(1).log).hasSize(1);
  }

  @Test
  void a_drop_is_atomic_under_power_loss_at_any_operation() {
    Set<Boolean> seen = new HashSet<>();
    boolean isDone = false;
    for (int crash = 0; !isDone; crash++) {
      StoreWorld world = twoGroups();
      world.disk.plan(FaultPlan.at(world.disk.changes() + crash, new Fault.PowerLoss(0)));
      isDone = StoreWorld.survives(() -> world.store().drop(1, () -> {}));
      for (Choices choices : List.of(Choices.oldest(), Choices.newest(), Choices.seeded(crash))) {
        StoreWorld after = world.fork(world.disk.copy().afterPowerLoss(choices), SimDisk::copy);
        after.openStore();
        after.store().dropping().forEach(group -> after.store().drop(group, () -> {}));
        boolean isIntact = after.store().groups().contains(1);
        seen.add(isIntact);
        if (isIntact) {
          assertThat(isDone).isFalse();
          after.close();
          after.reopen();
        } else {
          assertIdIsReusable(after);
        }
      }
    }
    assertThat(seen).hasSize(2);
  }
}
