package io.quorate.testkit.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.wal.WalRuntime;
import io.quorate.core.wal.WriteAheadLog;
import io.quorate.testkit.disk.Choices;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.FaultPlan;
import io.quorate.testkit.disk.SimDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that any failure while opening a log is propagated and unlocks the directory. */
@Timeout(300)
class BrokenOpeningTest {

  /** Returns a log with a torn tail, which opening has to repair. */
  private static WalWorld crashed() {
    WalWorld world = WalWorld.opened();
    world.appendDurably(200);
    world.append(1400, true);
    world.disk.plan(
        op -> op.bytes() > 1400 && op.index() >= 0 ? new Fault.PowerLoss(700) : Fault.NONE);
    assertThat(WalWorld.survives(() -> world.await(world.appended.getLast().end()))).isFalse();
    return world.fork(world.disk.afterPowerLoss(Choices.newest()));
  }

  private static FaultPlan outOfMemoryAt(int ordinal) {
    AtomicInteger operation = new AtomicInteger();
    return op -> {
      if (operation.getAndIncrement() == ordinal) {
        throw new OutOfMemoryError("injected");
      }
      return Fault.NONE;
    };
  }

  private static int operationsOfOpening(WalWorld world) {
    WalWorld whole = world.fork(world.disk.copy());
    int before = whole.disk.operations().size();
    whole.open();
    int operations = whole.disk.operations().size() - before;
    whole.close();
    return operations;
  }

  @Test
  void an_error_at_any_operation_while_opening_unlocks_the_directory() {
    WalWorld crashed = crashed();
    int operations = operationsOfOpening(crashed);
    assertThat(operations).isBetween(5, 100);
    int thrown = 0;
    for (boolean threads : new boolean[] {false, true}) {
      for (int at = 0; at < operations; at++) {
        WalWorld world = crashed.fork(crashed.disk.copy());
        world.disk.plan(outOfMemoryAt(at));
        WalRuntime runtime = threads ? WalRuntime.threads() : WalRuntime.inline(() -> 0, at);
        try {
          WriteAheadLog.open(world.disk, WalWorld.SMALL, runtime).close();
        } catch (OutOfMemoryError injected) {
          assertThat(injected).hasMessage("injected");
          thrown++;
        }
        world.disk.plan(FaultPlan.none());
        world.reopenAndCheck();
        world.checkStillWorks();
      }
    }
    assertThat(thrown)
        .as("errors thrown by open, excluding those during preallocation")
        .isPositive();
  }

  @Test
  void an_error_after_recovery_unlocks_the_directory() {
    for (boolean inline : new boolean[] {true, false}) {
      SimDisk disk = new SimDisk();
      WalRuntime broken =
          new WalRuntime(
              () -> {
                throw new OutOfMemoryError("injected");
              },
              () -> 7,
              "a test",
              inline);
      assertThatThrownBy(() -> WriteAheadLog.open(disk, WalWorld.SMALL, broken))
          .isInstanceOf(OutOfMemoryError.class)
          .hasMessage("injected");
      WalWorld world = new WalWorld(disk, WalWorld.SMALL);
      world.open();
      world.appendDurably(10);
      world.close();
    }
  }

  @Test
  void a_validators_exception_is_propagated_and_the_log_is_unchanged() {
    WalWorld crashed = crashed();
    for (boolean threads : new boolean[] {false, true}) {
      WalWorld world = crashed.fork(crashed.disk.copy());
      int changes = world.disk.changes();
      IllegalStateException refusal = new IllegalStateException("rejected by the validator");
      List<Long> seen = new ArrayList<>();
      WalRuntime runtime = threads ? WalRuntime.threads() : WalRuntime.inline(() -> 0, 5);
      assertThatThrownBy(() ->
              WriteAheadLog.open(
                  world.disk,
                  WalWorld.SMALL,
                  runtime,
                  found -> {
                    assertThat(found.isEmpty()).isFalse();
                    assertThat(found.recovery().tornBytes()).isPositive();
                    found.replay(each -> seen.add(each.word0()));
                    throw refusal;
                  }))
          .isSameAs(refusal);
      assertThat(seen).containsExactly(1L);
      assertThat(world.disk.changes()).isEqualTo(changes);
      world.reopenAndCheck();
      world.checkStillWorks();
    }
  }

  @Test
  void a_validator_sees_the_same_records_as_a_later_replay() {
    WalWorld world = WalWorld.opened();
    for (int i = 0; i < 20; i++) {
      world.append(i * 100, i % 2 == 0);
    }
    world.disk = world.disk.afterProcessDeath();
    List<Object> seen = new ArrayList<>();
    world.log =
        WriteAheadLog.open(
            world.disk,
            world.config,
            WalRuntime.inline(() -> 0, 5),
            found -> {
              found.replay(seen::add);
              seen.add(found.recovery());
            });
    List<Object> replayed = new ArrayList<>(world.replayed());
    replayed.add(world.log().recovery());
    assertThat(seen).isEqualTo(replayed).hasSizeGreaterThan(2);
    List<Object> none = new ArrayList<>();
    WriteAheadLog.open(
            new SimDisk(),
            world.config,
            WalRuntime.inline(() -> 0, 5),
            found -> {
              assertThat(found.isEmpty()).isTrue();
              found.replay(none::add);
            })
        .close();
    assertThat(none).isEmpty();
  }
}
