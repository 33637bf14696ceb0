package io.quorate.testkit.log;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.body;
import static io.quorate.testkit.internal.TestRecords.due;
import static io.quorate.testkit.internal.TestRecords.end;
import static io.quorate.testkit.internal.TestRecords.lazy;
import static io.quorate.testkit.internal.TestRecords.locking;
import static io.quorate.testkit.internal.TestRecords.record;
import static io.quorate.testkit.internal.TestRecords.step;
import static io.quorate.testkit.internal.TestRecords.tx;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogRecord.Kind;
import io.quorate.testkit.disk.Choices;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.FaultPlan;
import io.quorate.testkit.disk.Operation;
import io.quorate.testkit.disk.SimDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects a fault at every disk operation of a workload that covers locks, parking, lazy records,
 * epochs, expiry, checkpoints and a clean close. The recovered log must match a prefix of the
 * workload that includes everything acknowledged.
 */
class FileLogCrashTest {

  private static LogRecord large(LogRecord r) {
    return body(r, new byte[700]);
  }

  /** Transactions that stay open and hold locks through all checkpoints. */
  private static void addLongLived(FileLogWorld world, List<FileLogWorld.Step> steps) {
    for (int i = 0; i < 3; i++) {
      TxId tx = tx("open-" + i);
      String lock = "stock-" + i;
      steps.add(() -> world.append(locking(large(begin(tx)), lock)));
      steps.add(() -> world.append(lazy(step(tx, 1)), step(tx, 2)));
    }
    // Its copy spans several records, so a crash can leave it incomplete.
    TxId big = tx("open-big");
    steps.add(() -> world.append(large(begin(big))));
    for (int seq = 1; seq < 6; seq++) {
      LogRecord next = large(step(big, seq));
      steps.add(() -> world.append(lazy(next)));
    }
    TxId ended = tx("ended-big"); // Equally large, but finished and retained.
    steps.add(() -> world.append(large(begin(ended))));
    for (int seq = 1; seq < 6; seq++) {
      LogRecord next = large(step(ended, seq));
      steps.add(() -> world.append(lazy(next)));
    }
    steps.add(() -> world.append(end(ended, 6)));
    steps.add(() -> world.append(due(step(tx("open-1"), 3), world.wall.plusSeconds(20))));
    steps.add(() -> world.append(record(tx("open-2"), 3, Kind.PARK)));
  }

  /** Adds short-lived transactions to the workload. */
  private static void addShortLived(
      FileLogWorld world, List<FileLogWorld.Step> steps, int from, int to) {
    for (int i = from; i < to; i++) {
      TxId tx = tx("short-" + i);
      String lock = "item-" + i % 3;
      steps.add(() -> world.append(locking(large(begin(tx)), lock)));
      steps.add(() -> world.append(lazy(large(step(tx, 1)))));
      steps.add(() -> world.append(large(record(tx, 2, Kind.DECIDE))));
      steps.add(() -> world.append(lazy(end(tx, 3))));
      steps.add(() -> world.advance(Duration.ofMillis(700)));
    }
    steps.add(world::checkClock);
  }

  /** Runs the workload, and returns whether it completed without a failure. */
  private static boolean runWorkload(FileLogWorld world) {
    List<FileLogWorld.Step> steps = new ArrayList<>();
    steps.add(world::open);
    steps.add(world::acquire);
    addLongLived(world, steps);
    addShortLived(world, steps, 0, 8);
    steps.add(world::acquire);
    steps.add(() -> world.append(step(tx("open-0"), 3)));
    steps.add(() -> world.advance(FileLogWorld.RETENTION));
    steps.add(world::checkClock);
    for (int from = 8; from < 26; from += 6) {
      addShortLived(world, steps, from, from + 6);
      steps.add(() -> world.advance(FileLogWorld.RETENTION));
    }
    steps.add(() -> world.append(record(tx("open-2"), 4, Kind.RESOLVE)));
    steps.add(() -> world.append(begin(tx("short-0")))); // Reuses an evicted ID.
    steps.add(world::close);
    steps.add(world::openAndCheck);
    addShortLived(world, steps, 26, 30);
    steps.add(world::close);
    return steps.stream().allMatch(world::survives);
  }

  private static FileLogWorld newWorld() {
    return new FileLogWorld(new SimDisk(), FileLogWorld.SMALL);
  }

  private static int countDiskOperations() {
    FileLogWorld world = newWorld();
    assertThat(runWorkload(world)).isTrue();
    Set<Operation.Kind> kinds =
        world.disk.operations().stream().map(Operation::kind).collect(Collectors.toSet());
    assertThat(kinds).as("a checkpoint deletes segments").contains(Operation.Kind.DELETE);
    assertThat(world.carriedBytes).as("bytes copied by checkpoints").isGreaterThan(5_000);
    return world.disk.changes();
  }

  @Tag("long")
  @Test
  void a_power_loss_at_every_operation_loses_nothing_acknowledged() throws Exception {
    int changes = countDiskOperations();
    assertThat(changes).isBetween(150, 2000);
    for (int crash = 0; crash < changes; crash++) {
      FileLogWorld world = newWorld();
      world.disk.plan(FaultPlan.at(crash, new Fault.PowerLoss(crash * 37 % 1500)));
      assertThat(runWorkload(world)).as("crash at %d", crash).isFalse();
      List<Choices> all =
          List.of(
              Choices.oldest(), Choices.newest(), Choices.seeded(crash), Choices.seeded(~crash));
      for (Choices choices : all) {
        checkAfter(world, world.disk.copy().afterPowerLoss(choices), "power loss at " + crash);
      }
      checkAfter(world, world.disk.copy().afterProcessDeath(), "death at " + crash);
    }
  }

  @Tag("integration")
  @Test
  void an_error_at_every_operation_loses_nothing_acknowledged() throws Exception {
    int changes = countDiskOperations();
    for (int error = 0; error < changes; error++) {
      FileLogWorld world = newWorld();
      world.disk.plan(FaultPlan.at(error, new Fault.Fail(error * 53 % 1500)));
      runWorkload(
          world); // May complete, because checkpoint and preallocation errors are not fatal.
      checkAfter(world, world.disk.copy().afterProcessDeath(), "error at " + error);
      checkAfter(
          world, world.disk.copy().afterPowerLoss(Choices.oldest()), "error, power at " + error);
    }
  }

  @Test
  void a_full_disk_at_every_size_loses_nothing_acknowledged() throws Exception {
    int full = 0;
    for (int capacity = 8 << 10; capacity < 80 << 10; capacity += 1021) {
      FileLogWorld world = newWorld();
      world.disk.capacityBytes(capacity);
      full += runWorkload(world) ? 0 : 1;
      SimDisk left = world.disk.copy().afterPowerLoss(Choices.oldest());
      left.capacityBytes(Long.MAX_VALUE);
      checkAfter(world, left, "full at " + capacity);
    }
    assertThat(full).isGreaterThan(20);
  }

  @Tag("integration")
  @Test
  void appends_stay_atomic_when_a_batch_is_torn_at_any_byte() throws Exception {
    int bytes = 4096;
    for (int kept = 0; kept < bytes; kept++) {
      FileLogWorld world = newWorld();
      world.open();
      world.acquire();
      TxId tx = tx("torn");
      world.append(locking(begin(tx), "a"));
      world.append(lazy(step(tx, 1)));
      int torn = kept;
      world.disk.plan(
          op -> op.kind() == Operation.Kind.WRITE ? new Fault.PowerLoss(torn) : Fault.NONE);
      assertThat(
              world.survives(() -> world.append(locking(large(step(tx, 2)), "b", "c"), end(tx, 3))))
          .isFalse();
      List<Operation> operations = world.disk.operations();
      bytes = operations.getLast().bytes();
      assertThat(bytes).isBetween(800, 1500);
      checkAfter(world, world.disk.copy().afterPowerLoss(Choices.newest()), "torn at " + kept);
      checkAfter(world, world.disk.copy().afterPowerLoss(Choices.seeded(kept)), "torn at " + kept);
    }
  }

  private static void checkAfter(FileLogWorld world, SimDisk left, String what) {
    try {
      FileLogWorld after = world.after(left);
      after.openAndCheck();
      after.checkStillWorks();
    } catch (Exception | AssertionError broken) {
      throw new AssertionError(what + ": " + broken, broken);
    }
  }
}
