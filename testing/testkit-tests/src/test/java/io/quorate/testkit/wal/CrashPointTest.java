package io.quorate.testkit.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.disk.Choices;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.FaultPlan;
import io.quorate.testkit.disk.Operation;
import io.quorate.testkit.disk.SimDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Injects a fault at every disk operation of a workload that creates, fills, seals, truncates,
 * closes and reopens a log. The recovered log must contain every acknowledged record and accept new
 * ones.
 */
class CrashPointTest {

  /** Runs the workload, and returns whether it completed without a failure. */
  private static boolean runWorkload(WalWorld world) {
    List<Runnable> steps = new ArrayList<>();
    steps.add(world::open);
    steps.add(() -> world.appendDurably(150));
    for (int i = 0; i < 4; i++) {
      steps.add(() -> {
        world.append(1000, false);
        world.await(world.appendAll(true, 700, 10, 900));
      });
      steps.add(() -> world.append(2500, false));
    }
    steps.add(world::idle);
    steps.add(() -> world.appendDurably(2000));
    steps.add(() -> world.truncateBefore(world.appended.get(world.appended.size() - 2).start()));
    steps.add(() -> world.appendDurably(300));
    steps.add(() -> world.append(310, false));
    steps.add(world::close);
    steps.add(world::reopenAndCheck);
    steps.add(() -> world.appendDurably(300));
    steps.add(world::close);
    return steps.stream().allMatch(WalWorld::survives);
  }

  private static WalWorld newWorld() {
    return new WalWorld(new SimDisk(), WalWorld.SMALL);
  }

  private static int countDiskOperations() {
    WalWorld world = newWorld();
    assertThat(runWorkload(world)).isTrue();
    Set<Operation.Kind> kinds =
        world.disk.operations().stream().map(Operation::kind).collect(Collectors.toSet());
    assertThat(kinds).containsExactlyInAnyOrder(Operation.Kind.values());
    return world.disk.changes();
  }

  @Test
  void a_power_loss_at_every_operation_loses_nothing_acknowledged() {
    int changes = countDiskOperations();
    assertThat(changes).isBetween(60, 2000);
    System.out.println("injecting a power loss at each of " + changes + " operations");
    for (int crash = 0; crash < changes; crash++) {
      WalWorld world = newWorld();
      world.disk.plan(FaultPlan.at(crash, new Fault.PowerLoss(crash * 37 % 1500)));
      assertThat(runWorkload(world)).as("crash at %d", crash).isFalse();
      List<Choices> all = new ArrayList<>(List.of(Choices.oldest(), Choices.newest()));
      for (long seed = 0; seed < 10; seed++) {
        all.add(Choices.seeded(crash * 1000L + seed));
      }
      for (Choices choices : all) {
        WalWorld after = world.fork(world.disk.copy().afterPowerLoss(choices));
        after.reopenAndCheck();
        after.checkStillWorks();
      }
      WalWorld killed = world.fork(world.disk.copy().afterProcessDeath());
      killed.reopenAndCheck();
      WalWorld idle = killed.fork(killed.disk.copy().afterPowerLoss(Choices.oldest()));
      idle.reopenAndCheck(); // Records replayed after a kill must survive a power loss.
      killed.appendDurably(60);
      killed.disk = killed.disk.afterPowerLoss(Choices.oldest());
      killed.reopenAndCheck(); // So must later appends and their directory entries.
      killed.checkStillWorks();
    }
  }

  @Test
  void an_error_at_every_operation_loses_nothing_acknowledged() {
    int changes = countDiskOperations();
    for (int error = 0; error < changes; error++) {
      WalWorld world = newWorld();
      world.disk.plan(FaultPlan.at(error, new Fault.Fail(error * 53 % 1500)));
      runWorkload(world); // May complete, because a preallocation error is not fatal.
      List<SimDisk> left =
          List.of(
              world.disk.copy().afterProcessDeath(),
              world.disk.copy().afterPowerLoss(Choices.oldest()),
              world.disk.copy().afterPowerLoss(Choices.newest()),
              world.disk.copy().afterPowerLoss(Choices.seeded(error)));
      for (SimDisk disk : left) {
        WalWorld after = world.fork(disk);
        after.reopenAndCheck();
        after.disk = after.disk.afterPowerLoss(Choices.oldest());
        after.reopenAndCheck();
        after.checkStillWorks();
      }
    }
  }

  @Test
  void a_full_disk_at_every_size_loses_nothing_acknowledged() {
    int segment = WalWorld.SMALL.segmentBytes();
    int full = 0;
    for (int capacity = 0; capacity < 6 * segment; capacity += 1021) {
      WalWorld world = newWorld();
      world.disk.capacityBytes(capacity);
      full += runWorkload(world) ? 0 : 1;
      WalWorld after = world.fork(world.disk.afterPowerLoss(Choices.oldest()));
      after.disk.capacityBytes(Long.MAX_VALUE);
      after.reopenAndCheck();
      after.checkStillWorks();
    }
    assertThat(full).isGreaterThan(20);
  }
}
