package io.quorate.raft.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.wal.LostRange;
import io.quorate.core.wal.WalRecord;
import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Restored;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.testkit.disk.Choices;
import io.quorate.testkit.disk.SimDisk;
import io.quorate.testsupport.Scaled;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests recovery from corruption on disk (bit rot). A group that may have lost acknowledged entries
 * must start in doubt; see {@link Restored#inDoubt}.
 */
class StoreCorruptionTest {
  private static final int SEGMENT_HEADER = 4096;
  private static final int RECORD_HEADER = 48;

  /**
   * Returns a cleanly closed store with two groups that have entries. Group 1 also has a second
   * vote and a truncation.
   */
  private static StoreWorld written() {
    StoreWorld world = StoreWorld.opened(1, 2);
    world.hardState(1, 1, 2);
    world.hardState(2, 6, 1);
    for (int i = 0; i < 6; i++) {
      world.append(1, 2, 300);
      world.append(2, 1, 300);
    }
    world.hardState(1, 3, 1);
    world.truncate(1, 9);
    for (int i = 0; i < 4; i++) {
      world.append(1, 2, 300);
      world.append(2, 1, 300);
    }
    world.sync();
    world.close();
    world.disk = world.disk.afterPowerLoss(Choices.oldest());
    return world;
  }

  private static List<WalRecord> records(StoreWorld world) {
    StoreWorld copy = world.fork(world.disk.copy(), SimDisk::copy);
    copy.openStore();
    List<WalRecord> records = new ArrayList<>();
    copy.store().wal().replay(0, records::add);
    records.removeIf(each -> each.start() >= copy.store().recovery().nextPosition());
    return records;
  }

  private static WalRecord batch(StoreWorld world, int group, long firstIndex, long term) {
    return records(world).stream()
        .filter(each -> each.type() == StoreRecords.BATCH && each.stream() == group)
        .filter(each -> each.word1() == firstIndex && each.word0() == term)
        .findFirst()
        .orElseThrow();
  }

  private static void flipPayload(SimDisk disk, StoreWorld world, WalRecord victim) {
    disk.flip(world.segments().getFirst(), SEGMENT_HEADER + victim.start() + RECORD_HEADER, 3);
  }

  private static void flipHeader(SimDisk disk, StoreWorld world, WalRecord victim) {
    disk.flip(world.segments().getFirst(), SEGMENT_HEADER + victim.start() + 20, 3);
  }

  private static StoreWorld open(StoreWorld world, SimDisk disk) {
    StoreWorld after = world.fork(disk, SimDisk::copy);
    after.openStore();
    after.groups.values().forEach(after::openGroup);
    return after;
  }

  private static Restored restored(StoreWorld world, int group) {
    return world.group(group).store().restored();
  }

  /** Closes the store, simulates a power loss, and opens it again. */
  private static StoreWorld restart(StoreWorld world) {
    world.store().close();
    return open(world, world.disk.afterPowerLoss(Choices.oldest()));
  }

  @Test
  void a_corrupt_batch_with_an_intact_header_truncates_only_its_own_group() {
    StoreWorld world = written();
    SimDisk disk = world.disk.copy();
    flipPayload(disk, world, batch(world, 1, 5, 1));
    StoreWorld after = open(world, disk);
    assertThat(restored(after, 1).log().lastIndex()).isEqualTo(4);
    assertThat(restored(after, 1).inDoubt()).isTrue();
    assertThat(restored(after, 1).hardState()).isEqualTo(new HardState(3, 1));
    assertThat(after.group(1).store().hardStateInDoubt()).isFalse();
    assertThat(restored(after, 2).inDoubt()).isFalse();
    assertThat(StoreWorld.logOf(after.group(2))).isEqualTo(world.group(2).log);
    assertThat(StoreWorld.logOf(after.group(1))).isEqualTo(world.group(1).log.subList(0, 2));
  }

  @Test
  void entries_after_a_gap_stay_discarded_and_the_in_doubt_flag_persists_until_cleared() {
    StoreWorld world = written();
    SimDisk disk = world.disk.copy();
    flipPayload(disk, world, batch(world, 1, 5, 1));
    StoreWorld after = restart(open(world, disk));
    assertThat(restored(after, 1).log().lastIndex()).isEqualTo(4);
    assertThat(restored(after, 1).inDoubt()).isTrue();
    GroupStore store = after.group(1).store();
    store.append(1, StoreWorld.batch(3, 5, 1, 10));
    after = restart(after);
    assertThat(restored(after, 1).log().lastIndex()).isEqualTo(5);
    assertThat(restored(after, 1).inDoubt()).isTrue();
    after.group(1).store().doubtOver(1);
    after = restart(after);
    assertThat(restored(after, 1).log().lastIndex()).isEqualTo(5);
    assertThat(restored(after, 1).inDoubt()).isFalse();
    assertThat(restored(after, 1).boot() / GroupState.BOOT_STEP).isEqualTo(5);
  }

  @Test
  void a_cleared_in_doubt_flag_stays_cleared_while_the_corrupt_record_is_on_disk() {
    StoreWorld world = written();
    SimDisk disk = world.disk.copy();
    flipPayload(disk, world, batch(world, 1, 5, 1));
    StoreWorld after = open(world, disk);
    after.group(1).store().doubtOver(1);
    after = restart(after);
    assertThat(after.store().recovery().lost()).hasSize(1);
    assertThat(restored(after, 1).inDoubt()).isFalse();
    assertThat(restored(after, 1).log().lastIndex()).isEqualTo(4);
  }

  @Test
  void a_truncation_whose_payload_is_lost_still_takes_effect() {
    StoreWorld world = StoreWorld.opened(1);
    world.hardState(1, 1, 2);
    world.append(1, 2, 100);
    world.append(1, 2, 100);
    world.truncate(1, 3);
    world.hardState(1, 2, 0);
    world.sync();
    world.close();
    WalRecord truncation = records(world).get(records(world).size() - 2);
    assertThat(truncation.type()).isEqualTo(StoreRecords.TRUNCATE);
    SimDisk disk = world.disk.copy();
    flipPayload(disk, world, truncation);
    StoreWorld after = open(world, disk);
    assertThat(restored(after, 1).log().lastIndex()).isEqualTo(2);
    assertThat(restored(after, 1).inDoubt()).isFalse();
  }

  @Test
  void a_corrupt_batch_that_was_later_truncated_is_harmless() {
    StoreWorld world = written();
    SimDisk disk = world.disk.copy();
    flipPayload(disk, world, batch(world, 1, 11, 1));
    StoreWorld after = open(world, disk);
    assertThat(restored(after, 1).inDoubt()).isFalse();
    assertThat(StoreWorld.logOf(after.group(1))).isEqualTo(world.group(1).log);
  }

  @Test
  void a_corrupt_record_header_truncates_the_logs_of_all_groups() {
    StoreWorld world = written();
    SimDisk disk = world.disk.copy();
    WalRecord victim = batch(world, 1, 11, 3);
    flipHeader(disk, world, victim);
    StoreWorld after = open(world, disk);
    for (int turn = 0; turn < 2; turn++) {
      for (int number = 1; number <= 2; number++) {
        assertThat(restored(after, number).inDoubt()).isTrue();
        List<EntryBatch> all = world.group(number).log;
        List<EntryBatch> left = StoreWorld.logOf(after.group(number));
        assertThat(left).isEqualTo(all.subList(0, left.size()));
        assertThat(after.group(number).store().hardStateInDoubt()).isFalse();
      }
      assertThat(restored(after, 1).log().lastIndex()).isEqualTo(10);
      assertThat(restored(after, 2).log().lastIndex()).isEqualTo(7);
      after = restart(after);
    }
    after.group(1).store().append(1, StoreWorld.batch(3, 11, 4, 10));
    after = restart(after);
    assertThat(restored(after, 1).log().lastIndex()).as("later appends survive").isEqualTo(14);
  }

  @Test
  void entries_after_an_unreadable_range_are_not_joined_to_those_before_it() {
    StoreWorld world = written();
    WalRecord truncation =
        records(world).stream()
            .filter(each -> each.type() == StoreRecords.TRUNCATE)
            .findFirst()
            .orElseThrow();
    SimDisk disk = world.disk.copy();
    flipHeader(disk, world, truncation);
    StoreWorld after = open(world, disk);
    assertThat(restored(after, 1).log().lastIndex()).isEqualTo(12);
    assertThat(restored(after, 1).log().lastTerm())
        .as("the term before the truncation")
        .isEqualTo(1);
    assertThat(restored(after, 1).inDoubt()).isTrue();
    SimDisk headerIntact = world.disk.copy();
    flipPayload(headerIntact, world, truncation);
    StoreWorld whole = open(world, headerIntact);
    assertThat(restored(whole, 1).inDoubt()).as("a truncation needs only its header").isFalse();
    assertThat(StoreWorld.logOf(whole.group(1))).isEqualTo(world.group(1).log);
  }

  @Tag("extended")
  @Tag("scaled")
  @Test
  void corruption_of_any_byte_never_loses_the_hard_state_or_silently_changes_the_log()
      throws Exception {
    StoreWorld world = written();
    int stride = Scaled.count(3, 1);
    int doubts = 0;
    int flips = 0;
    for (String name : world.disk.list()) {
      byte[] contents = world.disk.contents(name);
      int used = name.endsWith(".wal") ? usedBytes(contents) : contents.length;
      for (int at = 0; at < used; at += at < SEGMENT_HEADER ? 1 : stride) {
        if (at >= SEGMENT_HEADER && at % 5 != 0 && contents[at] == contents[at - 1]) {
          continue; // Only sample the bytes within a run of equal ones.
        }
        SimDisk disk = world.disk.copy();
        disk.flip(name, at, at % 8);
        StoreWorld after = open(world, disk);
        doubts += checkRecoveredState(world, after) ? 1 : 0;
        flips++;
      }
    }
    System.out.println(flips + " bytes flipped, " + doubts + " times in doubt");
    assertThat(doubts).isGreaterThan(500 / stride);
  }

  private static int usedBytes(byte[] contents) {
    int used = contents.length;
    while (used > 0 && contents[used - 1] == 0) {
      used--;
    }
    return Math.min(contents.length, used + 64);
  }

  /**
   * Checks that each group recovered its hard state, and either its complete log or, if it is in
   * doubt, an earlier version of it. Returns whether any group is in doubt.
   */
  private static boolean checkRecoveredState(StoreWorld world, StoreWorld after) {
    boolean doubt = false;
    for (StoreWorld.Group group : after.groups.values()) {
      Restored found = group.store().restored();
      StoreWorld.Group truth = world.group(group.number);
      assertThat(found.hardState()).isEqualTo(truth.hardState);
      assertThat(group.store().hardStateInDoubt()).isFalse();
      assertThat(found.boot() / GroupState.BOOT_STEP).isEqualTo(2);
      List<EntryBatch> log = StoreWorld.logOf(group);
      if (!found.inDoubt()) {
        assertThat(log).isEqualTo(truth.log);
      } else {
        doubt = true;
        boolean isPast = truth.past.stream().anyMatch(past -> past.log().equals(log));
        boolean isPrefix = log.equals(truth.log.subList(0, Math.min(log.size(), truth.log.size())));
        assertThat(isPast || isPrefix)
            .as("an earlier state or a prefix of the log: %s", log)
            .isTrue();
      }
    }
    return doubt;
  }

  @Test
  void corruption_of_both_a_slot_and_the_log_leaves_the_vote_permanently_in_doubt()
      throws Exception {
    StoreWorld world = written();
    WalRecord state = records(world).getLast();
    for (String slot : List.of("hard-state-00001-a", "hard-state-00001-b")) {
      SimDisk disk = world.disk.copy();
      flipHeader(disk, world, state);
      disk.flip(slot, 20, 1);
      StoreWorld after = open(world, disk);
      assertThat(after.group(1).store().hardStateInDoubt()).isTrue();
      assertThat(restored(after, 1).boot()).isGreaterThan(HardStateRecovery.BOOT_GAP);
      assertThat(after.group(2).store().hardStateInDoubt()).isFalse();
      after.group(1).store().doubtOver(1);
      after = restart(after);
      assertThat(after.group(1).store().hardStateInDoubt()).isTrue();
      assertThat(restored(after, 1).inDoubt()).isFalse();
    }
  }

  @Test
  void a_vote_is_recovered_from_the_record_header_when_payload_and_slot_are_corrupt() {
    StoreWorld world = StoreWorld.opened(1);
    world.hardState(1, 1, 2);
    world.append(1, 1, 10);
    world.sync();
    world.hardState(1, 9, 3);
    world.sync();
    world.close();
    WalRecord state = records(world).getLast();
    assertThat(state.type()).isEqualTo(StoreRecords.STATE);
    for (String slot : List.of("hard-state-00001-a", "hard-state-00001-b")) {
      SimDisk disk = world.disk.copy();
      flipPayload(disk, world, state);
      disk.flip(slot, 20, 1);
      StoreWorld after = open(world, disk);
      assertThat(restored(after, 1).hardState()).isEqualTo(new HardState(9, 3));
      assertThat(after.group(1).store().hardStateInDoubt()).isFalse();
      assertThat(restored(after, 1).inDoubt()).as("the flags are lost").isTrue();
    }
  }

  @Test
  void a_missing_log_is_detected_from_the_slots() throws Exception {
    StoreWorld world = written();
    SimDisk empty = world.disk.copy();
    for (String name : world.segments()) {
      empty.delete(name);
    }
    empty.syncDirectory();
    StoreWorld after = open(world, empty);
    for (int number = 1; number <= 2; number++) {
      assertThat(restored(after, number).inDoubt()).isTrue();
      assertThat(restored(after, number).hardState()).isEqualTo(world.group(number).hardState);
      assertThat(restored(after, number).boot() / GroupState.BOOT_STEP).isEqualTo(2);
    }
    assertThat(restored(restart(after), 1).inDoubt()).isTrue();
  }

  @Test
  void a_corrupt_slot_is_repaired_at_startup() {
    StoreWorld world = written();
    world.disk.flip("hard-state-00001-a", 9, 1);
    StoreWorld after = restart(open(world, world.disk));
    HardStateSlots slots = new HardStateSlots(after.disk, 1);
    assertThat(bothSlotsAreReadable(slots)).isTrue();
  }

  private static boolean bothSlotsAreReadable(HardStateSlots slots) {
    try {
      slots.read();
      return slots.isComplete();
    } catch (java.io.IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void corruption_of_compacted_entries_is_harmless() {
    StoreWorld world = StoreWorld.opened(1);
    world.hardState(1, 1, 1);
    for (int i = 0; i < 6; i++) {
      world.append(1, 2, 200);
    }
    world.sync();
    world.takeSnapshot(1, 8, 100);
    world.compact(1, 8);
    world.sync();
    world.close();
    for (boolean header : new boolean[] {true, false}) {
      SimDisk disk = world.disk.copy();
      WalRecord victim = batch(world, 1, 3, 1);
      disk.flip(
          world.segments().getFirst(), SEGMENT_HEADER + victim.start() + (header ? 20 : 50), 3);
      StoreWorld after = open(world, disk);
      assertThat(after.store().recovery().lost())
          .extracting(LostRange::cause)
          .containsExactly(LostRange.Cause.ROTTEN);
      assertThat(restored(after, 1).inDoubt()).isFalse();
      assertThat(restored(after, 1).log().lastIndex()).isEqualTo(12);
    }
  }

  @Test
  void a_corrupt_batch_that_a_snapshot_covers_is_harmless() {
    StoreWorld world = StoreWorld.opened(1);
    world.hardState(1, 1, 1);
    for (int i = 0; i < 6; i++) {
      world.append(1, 2, 200);
    }
    world.sync();
    SnapshotMark mark = world.takeSnapshot(1, 8, 100);
    world.close();
    SimDisk disk = world.disk.copy();
    flipPayload(disk, world, batch(world, 1, 7, 1));
    StoreWorld after = open(world, disk);
    assertThat(restored(after, 1).inDoubt()).isFalse();
    assertThat(restored(after, 1).snapshot()).isEqualTo(mark);
    assertThat(restored(after, 1).log().baseIndex()).isEqualTo(8);
    assertThat(restored(after, 1).log().lastIndex()).isEqualTo(12);
    assertThat(restored(restart(after), 1).log().lastIndex()).isEqualTo(12);
  }

  @Test
  void without_its_snapshot_a_compacted_group_starts_empty_and_in_doubt() {
    StoreWorld world = StoreWorld.opened(1);
    world.hardState(1, 1, 1);
    for (int i = 0; i < 6; i++) {
      world.append(1, 2, 200);
    }
    world.sync();
    SnapshotMark older = world.takeSnapshot(1, 6, 100);
    SnapshotMark mark = world.takeSnapshot(1, 8, 100);
    world.compact(1, 8);
    world.sync();
    world.close();
    StoreWorld after = world.fork(world.disk.copy(), SimDisk::copy);
    after.group(1).snapshotDisk.flip(SnapshotFile.name(mark), 150, 0);
    after = open(after, after.disk);
    assertThat(restored(after, 1).snapshot())
        .as("falls back to the older snapshot")
        .isEqualTo(older);
    assertThat(restored(after, 1).log().lastIndex()).isEqualTo(6);
    assertThat(restored(after, 1).inDoubt()).isTrue();
    StoreWorld none = world.fork(world.disk.copy(), disk -> new SimDisk());
    none.openStore();
    none.openGroup(none.group(1));
    assertThat(restored(none, 1).snapshot().index()).isZero();
    assertThat(restored(none, 1).log().lastIndex()).isZero();
    assertThat(restored(none, 1).inDoubt()).isTrue();
    assertThat(restored(restart(none), 1).log().lastIndex()).isZero();
  }
}
