package io.quorate.testkit.log;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.body;
import static io.quorate.testkit.internal.TestRecords.end;
import static io.quorate.testkit.internal.TestRecords.lazy;
import static io.quorate.testkit.internal.TestRecords.locking;
import static io.quorate.testkit.internal.TestRecords.step;
import static io.quorate.testkit.internal.TestRecords.tx;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLogException;
import io.quorate.core.tx.log.file.LogCorruptException;
import io.quorate.core.wal.WalRecord;
import io.quorate.core.wal.WalRuntime;
import io.quorate.core.wal.WriteAheadLog;
import io.quorate.testkit.disk.Choices;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.FaultPlan;
import io.quorate.testkit.disk.Operation;
import io.quorate.testkit.disk.SimDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a finished transaction never reappears after eviction. The transaction is too large
 * for one CARRY record, so an interrupted checkpoint or a truncation can leave a fragment without
 * its END record.
 */
class FileLogEvictionTest {
  private static final TxId BIG = tx("ended-big");
  private static final int CARRY = 2;

  private static FileLogWorld newWorld() {
    return new FileLogWorld(new SimDisk(), FileLogWorld.SMALL);
  }

  /**
   * Returns the steps that finish a large transaction that held a lock. Its first records are the
   * oldest in the log, so the next checkpoint has to copy it.
   */
  private static List<FileLogWorld.Step> endLarge(FileLogWorld world) {
    List<FileLogWorld.Step> steps = new ArrayList<>();
    steps.add(world::open);
    steps.add(world::acquire);
    steps.add(() -> world.append(locking(body(begin(BIG), new byte[700]), "gone")));
    for (int seq = 1; seq < 8; seq++) {
      int next = seq;
      steps.add(() -> world.append(lazy(body(step(BIG, next), new byte[700]))));
    }
    for (int i = 0; i < 40; i++) {
      String name = "early-" + i;
      steps.add(() -> runShortTransaction(world, name));
    }
    steps.add(() -> world.advance(FileLogWorld.RETENTION.minusSeconds(1)));
    steps.add(() -> world.append(end(BIG, 8)));
    steps.add(() -> world.advance(Duration.ofSeconds(1)));
    return steps;
  }

  private static void runShortTransaction(FileLogWorld world, String name)
      throws TransactionLogException {
    TxId tx = tx(name);
    world.append(body(begin(tx), new byte[900]), end(tx, 1));
  }

  /**
   * Runs the steps and then short transactions until a checkpoint completes. Returns false if a
   * step fails first.
   */
  private static boolean untilCheckpoint(FileLogWorld world, List<FileLogWorld.Step> steps) {
    for (int i = 0; i < 30; i++) {
      String name = "short-" + i;
      steps.add(() -> runShortTransaction(world, name));
    }
    for (FileLogWorld.Step step : steps) {
      if (!world.survives(step)) {
        return false;
      }
      if (hasCheckpoint(world)) {
        return true;
      }
    }
    throw new AssertionError("no checkpoint");
  }

  private static boolean hasCheckpoint(FileLogWorld world) {
    return world.log().stats().checkpoints() > 0;
  }

  /**
   * Expires the large transaction, reuses its ID and lock if {@code reuseId}, and verifies recovery
   * after each of the next four checkpoints.
   */
  private static void checkEvicted(FileLogWorld world, boolean reuseId)
      throws TransactionLogException {
    world.advance(FileLogWorld.RETENTION);
    runShortTransaction(world, "later");
    assertThat(world.log().head(BIG)).isEmpty();
    if (reuseId) {
      world.append(locking(begin(BIG), "gone"));
    }
    long first = world.log().stats().checkpoints();
    long seen = first;
    for (int i = 0; seen < first + 4; i++) {
      assertThat(i).as("appends until there is a checkpoint").isLessThan(200);
      runShortTransaction(world, "late-" + i);
      world.advance(
          FileLogWorld.RETENTION.plusSeconds(10)); // The log's clock may be slightly ahead.
      if (world.log().stats().checkpoints() > seen) {
        seen = world.log().stats().checkpoints();
        FileLogWorld after = world.after(world.disk.copy().afterPowerLoss(Choices.newest()));
        after.openAndCheck();
        assertThat(after.log().head(BIG).isPresent()).isEqualTo(reuseId);
        after.log().close();
      }
    }
  }

  /** Like {@link #checkEvicted}, but truncates the log at every segment boundary in turn. */
  private static void checkEveryTruncation(FileLogWorld world, boolean reuseId)
      throws TransactionLogException, IOException {
    world.advance(FileLogWorld.RETENTION);
    runShortTransaction(world, "later");
    List<Long> cuts = segments(world.disk);
    if (reuseId) {
      world.append(locking(begin(BIG), "gone"));
    }
    world.acquire();
    world.close();
    for (long cut : cuts) {
      FileLogWorld after = world.after(world.disk.copy());
      after.wall = world.wall.plus(FileLogWorld.RETENTION).plusSeconds(10);
      try (WriteAheadLog wal =
          WriteAheadLog.open(after.disk, FileLogWorld.SMALL.wal(), WalRuntime.inline(() -> 0, 1))) {
        wal.truncateBefore(cut);
      }
      after.openAndCheck();
      assertThat(after.log().head(BIG).isPresent()).as("cut at %d", cut).isEqualTo(reuseId);
      after.log().close();
    }
  }

  private static List<Long> segments(SimDisk disk) throws IOException {
    return disk.list().stream()
        .filter(name -> name.endsWith(".wal"))
        .map(name -> Long.parseLong(name, 0, 16, 16))
        .sorted()
        .toList();
  }

  private static void checkAfter(FileLogWorld world, SimDisk left, boolean reuseId, String what) {
    try {
      FileLogWorld cut = world.after(left.copy());
      // Expires before the log is reopened.
      cut.wall = world.wall.plus(FileLogWorld.RETENTION).plusSeconds(10);
      cut.openAndCheck();
      checkEveryTruncation(cut, reuseId);
      FileLogWorld after = world.after(left);
      after.openAndCheck();
      checkEvicted(after, reuseId);
    } catch (Exception | AssertionError broken) {
      throw new AssertionError(what + ": " + broken, broken);
    }
  }

  @Test
  void a_crash_during_a_checkpoint_never_revives_a_finished_transaction() {
    FileLogWorld whole = newWorld();
    assertThat(untilCheckpoint(whole, endLarge(whole))).isTrue();
    int changes = whole.disk.changes();
    FileLogWorld before = newWorld();
    assertThat(endLarge(before).stream().allMatch(before::survives)).isTrue();
    int incomplete = 0;
    for (int crash = before.disk.changes(); crash < changes; crash++) {
      FileLogWorld world = newWorld();
      world.disk.plan(FaultPlan.at(crash, new Fault.PowerLoss(crash * 377 % 4000)));
      assertThat(untilCheckpoint(world, endLarge(world))).isFalse();
      SimDisk newest = world.disk.copy().afterPowerLoss(Choices.newest());
      incomplete += isPartlyCopied(newest.copy()) ? 1 : 0;
      checkAfter(world, newest, crash % 2 == 0, "power loss at " + crash);
      checkAfter(world, world.disk.copy().afterProcessDeath(), crash % 2 == 1, "death at " + crash);
    }
    assertThat(incomplete).as("crashes that left a partial copy").isPositive();
  }

  @Test
  void a_full_disk_during_a_checkpoint_never_revives_a_finished_transaction() throws Exception {
    FileLogWorld whole = newWorld();
    assertThat(untilCheckpoint(whole, endLarge(whole))).isTrue();
    FileLogWorld before = newWorld();
    assertThat(endLarge(before).stream().allMatch(before::survives)).isTrue();
    int incomplete = 0;
    for (int from = before.disk.changes(); from < whole.disk.changes(); from++) {
      FileLogWorld world = newWorld();
      int full = from;
      world.disk.plan(op ->
          op.index() >= full && op.kind() == Operation.Kind.CREATE
              ? new Fault.Fail(0)
              : Fault.NONE);
      if (untilCheckpoint(world, endLarge(world))) {
        continue;
      }
      incomplete += isPartlyCopied(world.disk.copy()) ? 1 : 0;
      world.disk.plan(FaultPlan.none());
      world.advance(Duration.ofSeconds(2));
      checkEvicted(world, from % 2 == 0);
    }
    assertThat(incomplete).as("full disks that left a partial copy").isPositive();
  }

  /**
   * Returns whether a checkpoint has copied part of the large transaction, but not its END record.
   */
  private static boolean isPartlyCopied(SimDisk disk) {
    List<WalRecord> carried = new ArrayList<>();
    try (WriteAheadLog wal =
        WriteAheadLog.open(
            disk.afterProcessDeath(), FileLogWorld.SMALL.wal(), WalRuntime.inline(() -> 0, 1))) {
      wal.replay(
          wal.firstPosition(),
          each -> {
            String payload = new String(each.payload(), US_ASCII);
            return each.type() != CARRY || !payload.contains(BIG.value()) || carried.add(each);
          });
    }
    return !carried.isEmpty()
        && !new String(carried.getLast().payload(), US_ASCII).contains("END-8");
  }

  @Test
  void a_lock_held_by_two_open_transactions_is_corruption() throws Exception {
    FileLogWorld world = newWorld();
    world.open();
    world.acquire();
    world.append(locking(begin(tx("a")), "one"));
    world.append(locking(begin(tx("b")), "two"));
    world.close();
    List<WalRecord> records = new ArrayList<>();
    SimDisk twice = new SimDisk();
    try (WriteAheadLog from =
            WriteAheadLog.open(
                world.disk, FileLogWorld.SMALL.wal(), WalRuntime.inline(() -> 0, 1));
        WriteAheadLog to =
            WriteAheadLog.open(twice, FileLogWorld.SMALL.wal(), WalRuntime.inline(() -> 0, 1))) {
      from.replay(from.firstPosition(), records::add);
      for (WalRecord each : records) {
        byte[] payload = renamed(each.payload());
        to.append(each.type(), 0, each.word0(), each.word1(), payload, true);
      }
    }
    FileLogWorld broken = new FileLogWorld(twice, FileLogWorld.SMALL);
    assertThatThrownBy(broken::open)
        .isInstanceOf(LogCorruptException.class)
        .hasMessageContaining("lock one: held by transactions ")
        .hasMessageContaining("./quorate txlog list sim");
  }

  /** Renames the lock "two" to "one" in an encoded append. */
  private static byte[] renamed(byte[] payload) {
    for (int i = 0; i + 6 <= payload.length; i++) {
      if (payload[i + 1] == 't' && payload[i + 3] == 'w' && payload[i + 5] == 'o') {
        payload[i + 1] = 'o';
        payload[i + 3] = 'n';
        payload[i + 5] = 'e';
      }
    }
    return payload;
  }
}
