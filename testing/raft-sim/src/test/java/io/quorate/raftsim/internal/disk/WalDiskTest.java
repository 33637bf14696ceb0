package io.quorate.raftsim.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.HardState;
import io.quorate.raft.internal.codec.CommandList;
import io.quorate.raft.internal.replica.ReplicaStore;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.disk.DiskHabits;
import io.quorate.raftsim.internal.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the faults that a simulated disk injects into the real store.
 *
 * <p>A node is <em>in doubt</em> while its log may be missing entries that it has acknowledged, for
 * example after disk corruption.
 */
final class WalDiskTest {
  private static final long SECOND = 1_000_000_000;
  private static final SnapshotMark BEGINNING = SnapshotMark.beginning(Membership.of(1, 2, 3));

  private static WalDisk disk(World world) {
    return new WalDisk(world, 1, DiskHabits.calm(), () -> false);
  }

  private static EntryBatch batch(long index) {
    return new EntryBatch(1, index, CommandList.pack(List.of(ByteBuffer.allocate(2_000))));
  }

  @Test
  void a_full_disk_reports_no_space_until_it_is_freed() throws IOException {
    World world = new World(1, null);
    WalDisk disk = disk(world);
    ReplicaStore store = disk.open(BEGINNING).store();
    disk.full(true);

    long write = 0;
    while (store.hasRoom()) {
      write++;
      store.append(write, batch(write));
      store.flush();
      world.runUntil(world.nowNanos() + SECOND / 100);
      assertThat(write).isLessThan(100);
    }

    assertThat(store.persistedUpTo()).as("accepted writes are durable").isEqualTo(write);
    disk.full(false);
    world.runUntil(world.nowNanos() + 2 * SECOND);
    assertThat(store.hasRoom()).isTrue();
  }

  @Test
  void term_and_vote_survive_a_single_corruption() throws IOException {
    int startsInDoubt = 0;
    for (long seed = 1; seed <= 40; seed++) {
      World world = new World(seed, null);
      WalDisk disk = disk(world);
      ReplicaStore store = disk.open(BEGINNING).store();
      HardState state = new HardState(7, 2);
      store.hardState(1, state);
      store.append(2, batch(1));
      store.flush();
      world.runUntil(SECOND);
      assertThat(store.persistedUpTo()).isEqualTo(2);

      disk.crash();
      disk.rot();

      WalDisk.Opened opened = disk.open(BEGINNING);
      assertThat(opened.restored().hardState()).as("seed " + seed).isEqualTo(state);
      startsInDoubt += opened.restored().inDoubt() ? 1 : 0;
    }
    assertThat(startsInDoubt).as("damaged entries").isBetween(1, 39);
  }

  /**
   * A new node must not vote until it has caught up, because the first configuration that it
   * receives may be an obsolete one in which it is a voter.
   */
  @Test
  void a_new_node_without_a_membership_is_in_doubt_until_it_has_caught_up() throws IOException {
    World world = new World(1, null);
    SnapshotMark noMembers = SnapshotMark.beginning(Membership.NONE);
    WalDisk disk = disk(world);
    assertThat(disk.open(noMembers).restored().inDoubt()).isTrue();
    disk.crash();
    WalDisk.Opened again = disk.open(noMembers);
    assertThat(again.restored().inDoubt()).isTrue();

    again.store().doubtOver(1);
    again.store().flush();
    world.runUntil(world.nowNanos() + SECOND);
    disk.crash();
    assertThat(disk.open(noMembers).restored().inDoubt()).isFalse();
  }

  @Test
  void contents_are_copied_restored_and_deleted() throws IOException {
    World world = new World(1, null);
    WalDisk disk = disk(world);
    long firstBootNumber = disk.open(BEGINNING).restored().boot();
    disk.crash();
    WalDisk.Copy copy = disk.copy();
    long secondBootNumber = disk.open(BEGINNING).restored().boot();
    disk.crash();

    disk.restore(copy);
    assertThat(disk.open(BEGINNING).restored().starts().own())
        .contains(firstBootNumber)
        .doesNotContain(secondBootNumber);
    disk.crash();
    disk.wipe();
    assertThat(disk.open(BEGINNING).restored().starts().own())
        .hasSize(1)
        .doesNotContain(firstBootNumber);
  }
}
