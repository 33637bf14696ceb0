package io.quorate.raft.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WalRuntime;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.storage.SnapshotDamagedException;
import io.quorate.raft.storage.StoreFormatException;
import io.quorate.testkit.disk.Choices;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.FaultPlan;
import io.quorate.testkit.disk.Operation;
import io.quorate.testkit.disk.SimDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotStoreTest {
  private static final int CHUNK = 64;
  private static final Membership MEMBERS = Membership.of(NodeIds.of(1, 2, 3), NodeIds.of(9));
  private static final SnapshotMark OLD = new SnapshotMark(10, 1, MEMBERS);
  private static final SnapshotMark NEW = new SnapshotMark(20, 2, MEMBERS);

  private static SnapshotStore open(SimDisk disk) {
    return SnapshotStore.open(disk, CHUNK);
  }

  private static byte[] read(SnapshotStore store, SnapshotMark mark) {
    try (SnapshotReader reader = store.read(mark)) {
      assertThat(reader.mark()).isEqualTo(mark);
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      for (ByteBuffer piece = reader.nextChunk(); piece != null; piece = reader.nextChunk()) {
        assertThat(piece.remaining()).isBetween(1, CHUNK);
        while (piece.hasRemaining()) {
          all.write(piece.get());
        }
      }
      return all.toByteArray();
    }
  }

  @Test
  void snapshots_of_any_size_round_trip() {
    for (int bytes : new int[] {0, 1, 63, 64, 65, 128, 1000}) {
      SimDisk disk = new SimDisk();
      StoreWorld.writeSnapshot(open(disk), NEW, bytes);
      SnapshotStore again = open(disk.afterPowerLoss(Choices.oldest()));
      assertThat(again.latest()).contains(NEW);
      assertThat(read(again, NEW)).isEqualTo(StoreWorld.contents(NEW, bytes));
    }
  }

  @Test
  void the_newest_two_are_kept_and_one_that_is_being_read_stays_readable() {
    SnapshotStore store = open(new SimDisk());
    StoreWorld.writeSnapshot(store, OLD, 100);
    try (SnapshotReader reader = store.read(OLD)) {
      StoreWorld.writeSnapshot(store, NEW, 100);
      SnapshotMark newest = new SnapshotMark(30, 2, MEMBERS);
      StoreWorld.writeSnapshot(store, newest, 100);
      assertThat(store.marks()).containsExactly(NEW, newest);
      reader.verify();
    }
    assertThatThrownBy(() -> store.read(OLD)).isInstanceOf(IllegalArgumentException.class);
  }

  private static SnapshotMark received(SnapshotStore store, long index) {
    SnapshotMark mark = new SnapshotMark(index, 2, MEMBERS);
    SnapshotStore from = open(new SimDisk());
    StoreWorld.writeSnapshot(from, mark, 10);
    try (SnapshotReceiver receiver = store.receive(mark)) {
      receiver.accept(0, file(from, mark, 0, 10_000));
      receiver.finish();
    }
    return mark;
  }

  @Test
  void an_older_received_snapshot_is_kept_until_it_is_restored() {
    SnapshotStore store = open(new SimDisk());
    received(store, 40);
    received(store, 50);
    SnapshotMark older = received(store, 30);
    assertThat(store.keep(older)).isTrue();
    received(store, 60);
    assertThat(store.install(older)).isTrue();
    SnapshotMark next = received(store, 35);
    assertThat(store.keep(next)).isTrue();
    received(store, 70);
    assertThat(read(store, older)).isEqualTo(StoreWorld.contents(older, 10));
    assertThat(read(store, next)).isEqualTo(StoreWorld.contents(next, 10));

    StoreWorld.writeSnapshot(store, new SnapshotMark(32, 2, MEMBERS), 10);
    assertThat(store.holds(older)).isFalse();
    assertThat(store.install(next)).isTrue();
    assertThat(store.keep(older)).isFalse();
    assertThat(store.marks()).extracting(SnapshotMark::index).containsExactly(32L, 35L, 60L, 70L);
  }

  @Test
  void an_abandoned_snapshot_leaves_no_file() throws IOException {
    SimDisk disk = new SimDisk();
    SnapshotStore store = open(disk);
    try (SnapshotWriter writer = store.write(NEW)) {
      writer.write(ByteBuffer.allocate(1000));
    }
    assertThat(disk.list()).isEmpty();
    assertThat(store.latest()).isEmpty();
  }

  @Test
  void a_power_loss_at_any_operation_leaves_only_complete_snapshots() {
    SimDisk faultFree = new SimDisk();
    write(faultFree);
    for (int crash = 0; crash < faultFree.changes(); crash++) {
      SimDisk disk = new SimDisk();
      disk.plan(FaultPlan.at(crash, new Fault.PowerLoss(crash * 7 % 60)));
      int at = crash;
      int[] written = {0};
      assertThat(StoreWorld.survives(() -> written[0] = write(disk))).as("%d", at).isFalse();
      for (long seed = 0; seed < 20; seed++) {
        SimDisk left =
            disk.copy()
                .afterPowerLoss(
                    seed == 0 ? Choices.newest() : Choices.seeded(1000L * crash + seed));
        SnapshotStore store = open(left);
        for (SnapshotMark mark : store.marks()) {
          assertThat(read(store, mark)).isEqualTo(StoreWorld.contents(mark, 150));
        }
        try {
          assertThat(left.list()).as("no partial files remain").hasSize(store.marks().size());
        } catch (IOException e) {
          throw new AssertionError(e);
        }
      }
      SnapshotStore oldest = open(disk.afterPowerLoss(Choices.oldest()));
      if (oldest.latest().isEmpty()) {
        assertThat(crash)
            .as("only a crash during the first snapshot leaves none")
            .isLessThan(faultFree.changes() / 2 + 2);
      }
    }
  }

  /** Writes two snapshots and returns their count. */
  private static int write(SimDisk disk) {
    SnapshotStore store = open(disk);
    StoreWorld.writeSnapshot(store, OLD, 150);
    StoreWorld.writeSnapshot(store, NEW, 150);
    return 2;
  }

  @Test
  void corruption_of_any_byte_causes_a_fallback_to_the_older_snapshot() {
    SimDisk disk = new SimDisk();
    write(disk);
    String name = SnapshotFile.name(NEW);
    int length = disk.contents(name).length;
    for (int at = 0; at < length; at++) {
      SimDisk corrupted = disk.copy();
      corrupted.flip(name, at, at % 8);
      assertThat(open(corrupted).latest()).as("byte %d", at).contains(OLD);
    }
    System.out.println(length + " bytes flipped");
  }

  @Test
  void a_snapshot_from_a_newer_release_is_rejected_but_not_deleted() throws IOException {
    SimDisk disk = new SimDisk();
    write(disk);
    for (int at = 4; at < 8; at++) {
      disk.flip(SnapshotFile.name(NEW), at, 1);
    }
    assertThat(catchThrowableOfType(StoreFormatException.class, () -> open(disk)))
        .hasMessageContaining("version: 3");
    assertThat(disk.list()).contains(SnapshotFile.name(NEW));
  }

  @Test
  void corruption_after_opening_is_detected_while_reading() {
    SimDisk disk = new SimDisk();
    SnapshotStore store = open(disk);
    StoreWorld.writeSnapshot(store, NEW, 300);
    disk.flip(SnapshotFile.name(NEW), 250, 2);
    SnapshotDamagedException damaged =
        catchThrowableOfType(SnapshotDamagedException.class, () -> read(store, NEW));
    assertThat(damaged).hasMessageContaining("checksum of the chunk");
  }

  private static ByteBuffer file(SnapshotStore from, SnapshotMark mark, long offset, int bytes) {
    try (SnapshotReader reader = from.read(mark)) {
      ByteBuffer piece = ByteBuffer.allocate(bytes);
      int read = reader.readFile(piece, offset);
      assertThat(read).isEqualTo(piece.position());
      return piece.flip();
    }
  }

  private static void receive(SnapshotStore from, SnapshotReceiver to, long until) {
    while (to.wanted() < until) {
      ByteBuffer piece = file(from, NEW, to.wanted(), (int) Math.min(50, until - to.wanted()));
      if (!piece.hasRemaining()) {
        return;
      }
      long before = to.wanted();
      assertThat(to.accept(before + 1, piece.duplicate()))
          .as("a chunk after a gap")
          .isEqualTo(before);
      assertThat(to.accept(before, piece)).isGreaterThan(before);
      assertThat(to.accept(before, ByteBuffer.allocate(9)))
          .as("a duplicate chunk")
          .isEqualTo(to.wanted());
    }
  }

  private static SnapshotStore sender() {
    SnapshotStore from = open(new SimDisk());
    StoreWorld.writeSnapshot(from, NEW, 500);
    return from;
  }

  @Test
  void a_transfer_resumes_from_the_last_complete_chunk_after_a_restart() {
    SnapshotStore from = sender();
    SimDisk disk = new SimDisk();
    try (SnapshotReceiver first = open(disk).receive(NEW)) {
      assertThat(first.wanted()).isZero();
      receive(from, first, 300);
    }
    SnapshotStore to = open(disk.afterProcessDeath());
    assertThat(to.latest()).isEmpty();
    try (SnapshotReceiver second = to.receive(NEW)) {
      assertThat(second.wanted()).isBetween(200L, 300L);
      receive(from, second, Long.MAX_VALUE);
      second.finish();
    }
    assertThat(read(to, NEW)).isEqualTo(StoreWorld.contents(NEW, 500));
  }

  @Test
  void a_transfer_resumed_after_a_power_loss_produces_an_intact_snapshot() {
    SnapshotStore from = sender();
    for (long seed = 0; seed < 50; seed++) {
      SimDisk disk = new SimDisk();
      SnapshotReceiver first = open(disk).receive(NEW);
      receive(from, first, 400);
      SimDisk left = disk.afterPowerLoss(Choices.seeded(seed));
      SnapshotStore to = open(left);
      try (SnapshotReceiver second = to.receive(NEW)) {
        receive(from, second, Long.MAX_VALUE);
        second.finish();
      }
      SnapshotStore again = open(left.afterPowerLoss(Choices.oldest()));
      assertThat(read(again, NEW)).isEqualTo(StoreWorld.contents(NEW, 500));
    }
  }

  @Test
  void an_incomplete_or_mismatched_transfer_is_rejected_and_deleted() throws IOException {
    SnapshotStore from = sender();
    SimDisk disk = new SimDisk();
    SnapshotStore to = open(disk);
    SnapshotReceiver incomplete = to.receive(NEW);
    receive(from, incomplete, 300);
    assertThat(catchThrowableOfType(SnapshotDamagedException.class, incomplete::finish))
        .isNotNull();
    assertThat(disk.list()).isEmpty();
    SnapshotReceiver other = to.receive(new SnapshotMark(21, 2, MEMBERS));
    ByteBuffer all = file(from, NEW, 0, 10_000);
    other.accept(0, all);
    assertThat(catchThrowableOfType(SnapshotDamagedException.class, other::finish))
        .hasMessageContaining("mark");
    assertThat(to.latest()).isEmpty();
    assertThat(disk.list()).isEmpty();
  }

  @Test
  void an_obsolete_partial_transfer_is_deleted_at_startup() throws IOException {
    SimDisk disk = new SimDisk();
    SnapshotStore store = open(disk);
    store.receive(OLD).close();
    StoreWorld.writeSnapshot(store, NEW, 10);
    assertThat(disk.list()).hasSize(2);
    open(disk);
    assertThat(disk.list()).isEqualTo(List.of(SnapshotFile.name(NEW)));
  }

  @Test
  void an_earlier_transfer_cannot_write_into_the_file_of_a_later_one() {
    SnapshotStore to = open(new SimDisk());
    try (SnapshotReceiver earlier = to.receive(NEW);
        SnapshotReceiver later = to.receive(NEW)) {
      receive(sender(), later, Long.MAX_VALUE);
      later.finish();
      assertThat(
              catchThrowableOfType(
                  SnapshotStorageException.class,
                  () -> earlier.accept(0, ByteBuffer.allocate(100))))
          .hasMessageContaining("taken over");
    }
    assertThat(read(to, NEW)).isEqualTo(StoreWorld.contents(NEW, 500));
  }

  @Test
  void a_transfer_does_not_resume_from_bytes_whose_fsync_has_failed() {
    SimDisk disk = new SimDisk();
    SnapshotStore to = open(disk);
    disk.plan(FaultPlan.at(Operation.Kind.FORCE, 0, new Fault.Fail(0)));
    try (SnapshotReceiver first = to.receive(NEW)) {
      receive(sender(), first, Long.MAX_VALUE);
      assertThat(catchThrowableOfType(SnapshotStorageException.class, first::finish)).isNotNull();
    }
    try (SnapshotReceiver second = to.receive(NEW)) {
      receive(sender(), second, Long.MAX_VALUE);
      second.finish();
    }
    assertThat(open(disk.afterPowerLoss(Choices.oldest())).latest()).contains(NEW);
  }

  @Test
  void the_snapshot_from_which_a_group_starts_outlives_newer_ones_that_arrive() {
    SnapshotStore to = open(new SimDisk());
    StoreWorld.writeSnapshot(to, OLD, 100);
    try (RaftStore log =
        RaftStore.open(
            new SimDisk(),
            new RaftStoreConfig(WalConfig.defaults().segmentBytes(64 << 10), 0),
            WalRuntime.inline(() -> 0, 1))) {
      log.open(0, SnapshotMark.beginning(Membership.NONE), to, () -> {});
      for (int i = 1; i <= SnapshotStore.KEPT; i++) {
        SnapshotMark newer = new SnapshotMark(OLD.index() + i, OLD.term(), OLD.membership());
        SnapshotStore from = open(new SimDisk());
        StoreWorld.writeSnapshot(from, newer, 100);
        try (SnapshotReader reader = from.read(newer);
            SnapshotReceiver receiver = to.receive(newer)) {
          ByteBuffer file = ByteBuffer.allocate((int) reader.fileBytes());
          reader.readFile(file, 0);
          receiver.accept(0, file.flip());
          receiver.finish();
        }
      }
    }
    assertThat(to.marks()).contains(OLD);
  }
}
