package io.quorate.raft.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.wal.Room;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.testkit.disk.Choices;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.FaultPlan;
import io.quorate.testkit.disk.SimDisk;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Crash-consistency tests. A workload of two groups covers terms, votes, appends, truncation, local
 * and received snapshots, compaction, rewrites and restarts. A fault is injected at each disk
 * operation in turn. Recovery must then produce a state that the groups actually had, and that
 * includes every write reported as durable.
 */
@Tag("integration")
class StoreCrashTest {

  private static List<Runnable> workload(StoreWorld world) {
    List<Runnable> steps = new ArrayList<>();
    steps.add(world::open);
    steps.add(() -> world.hardState(1, 1, 2));
    steps.add(() -> world.hardState(2, 1, 1));
    steps.add(world::sync);
    steps.add(() -> world.append(2, new EntryBatch(1, 1, new Payload.NewTerm())));
    for (int i = 0; i < 12; i++) {
      int count = 1 + i % 3;
      steps.add(() -> world.append(1, count, 900));
      steps.add(() -> world.append(2, 1, 40));
      if (i % 2 == 0) {
        steps.add(world::sync);
      }
    }
    steps.add(() -> world.store().rewrite(1, Room.NORMAL));
    steps.add(() -> world.store().rewrite(2, Room.NORMAL));
    steps.add(() -> world.store().reclaim());
    steps.add(() -> world.hardState(1, 2, 0));
    steps.add(() -> world.hardState(1, 2, 3));
    steps.add(() -> world.truncate(1, world.group(1).log.get(9).firstIndex()));
    steps.add(() -> world.append(1, 2, 1000));
    steps.add(world::sync);
    steps.add(() -> world.takeSnapshot(1, world.group(1).log.get(8).lastIndex(), 300));
    steps.add(() -> world.compact(1, world.group(1).log.get(7).lastIndex()));
    steps.add(world::sync);
    steps.add(() -> world.hardState(2, 4, 0));
    steps.add(() -> world.install(2, new SnapshotMark(70, 3, Membership.of(1, 2))));
    steps.add(() -> world.append(2, 3, 60));
    steps.add(world::sync);
    steps.add(world::close);
    steps.add(world::reopen);
    steps.add(() -> world.append(1, 1, 2000));
    steps.add(() -> world.append(2, 2, 2000));
    steps.add(world::sync);
    steps.add(() -> world.takeSnapshot(1, world.group(1).lastIndex(), 100));
    steps.add(() -> world.compact(1, world.group(1).lastIndex()));
    steps.add(() -> world.hardState(1, 5, 1));
    steps.add(world::sync);
    steps.add(world::close);
    return steps;
  }

  private static boolean runWorkload(StoreWorld world) {
    return workload(world).stream().allMatch(StoreWorld::survives);
  }

  private static StoreWorld newWorld() {
    return new StoreWorld(StoreWorld.SMALL, 1, 2);
  }

  private static List<Choices> choices(int crash) {
    List<Choices> all = new ArrayList<>(List.of(Choices.oldest(), Choices.newest()));
    for (long seed = 0; seed < 4; seed++) {
      all.add(Choices.seeded(crash * 1000L + seed));
    }
    return all;
  }

  private static void checkRecovery(StoreWorld world, int crash) {
    for (Choices choices : choices(crash)) {
      StoreWorld after =
          world.fork(
              world.disk.copy().afterPowerLoss(choices),
              disk -> disk.copy().afterPowerLoss(choices));
      after.reopen();
      checkAcceptsWrites(after);
    }
    StoreWorld killed =
        world.fork(world.disk.copy().afterProcessDeath(), disk -> disk.copy().afterProcessDeath());
    killed.reopen();
    // Recovery after a process kill must fsync the state that it finds, so that this state also
    // survives a subsequent power loss.
    StoreWorld again =
        killed.fork(
            killed.disk.copy().afterPowerLoss(Choices.oldest()),
            disk -> disk.copy().afterPowerLoss(Choices.oldest()));
    again.reopen();
    checkAcceptsWrites(killed);
  }

  private static void checkAcceptsWrites(StoreWorld world) {
    for (int number = 1; number <= 2; number++) {
      world.hardState(number, world.group(number).hardState.term() + 1, 1);
      world.append(number, 2, 100);
    }
    world.restart();
    world.close();
  }

  @Test
  void recovers_from_a_power_loss_at_every_log_and_slot_operation() {
    StoreWorld faultFree = newWorld();
    assertThat(runWorkload(faultFree)).isTrue();
    int changes = faultFree.disk.changes();
    assertThat(changes).isBetween(80, 2000);
    System.out.println("power goes at each of " + changes + " operations");
    for (int crash = 0; crash < changes; crash++) {
      StoreWorld world = newWorld();
      world.disk.plan(FaultPlan.at(crash, new Fault.PowerLoss(crash * 37 % 1500)));
      assertThat(runWorkload(world)).as("crash at %d", crash).isFalse();
      checkRecovery(world, crash);
    }
  }

  @Test
  void recovers_from_a_power_loss_at_every_snapshot_operation() {
    StoreWorld faultFree = newWorld();
    assertThat(runWorkload(faultFree)).isTrue();
    for (int number = 1; number <= 2; number++) {
      int changes = faultFree.group(number).snapshotDisk.changes();
      assertThat(changes).isGreaterThan(7);
      System.out.println("power goes at each of " + changes + " operations of " + number);
      for (int crash = 0; crash < changes; crash++) {
        StoreWorld world = newWorld();
        SimDisk disk = world.group(number).snapshotDisk;
        disk.plan(FaultPlan.at(crash, new Fault.PowerLoss(crash * 31 % 100)));
        assertThat(runWorkload(world)).as("crash at %d", crash).isFalse();
        checkRecovery(world, crash);
      }
    }
  }

  @Test
  void an_io_error_at_any_operation_loses_no_durable_write() {
    StoreWorld faultFree = newWorld();
    assertThat(runWorkload(faultFree)).isTrue();
    for (int error = 0; error < faultFree.disk.changes(); error++) {
      StoreWorld world = newWorld();
      world.disk.plan(FaultPlan.at(error, new Fault.Fail(error * 53 % 1500)));
      // The workload may succeed, because a failure to preallocate a segment is not fatal.
      runWorkload(world);
      checkRecovery(world, error);
    }
  }

  @Test
  void a_full_disk_of_any_capacity_loses_no_durable_write() {
    int full = 0;
    for (int capacity = 0; capacity < 100 << 10; capacity += 1021) {
      StoreWorld world = newWorld();
      world.disk.capacityBytes(capacity);
      full += runWorkload(world) ? 0 : 1;
      world.disk.capacityBytes(Long.MAX_VALUE);
      checkRecovery(world, capacity);
    }
    assertThat(full).isGreaterThan(20);
  }
}
