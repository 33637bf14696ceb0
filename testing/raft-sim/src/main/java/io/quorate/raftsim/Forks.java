package io.quorate.raftsim;

import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import io.quorate.raft.core.Status;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.replica.Replica;
import io.quorate.raft.storage.RaftStore;
import io.quorate.raft.storage.SnapshotDamagedException;
import io.quorate.raft.storage.SnapshotStore;
import io.quorate.raft.storage.StoredReplica;
import io.quorate.raftsim.disk.WalDisk;
import io.quorate.raftsim.node.Counts;
import io.quorate.raftsim.node.SimNode;
import io.quorate.raftsim.world.World;
import io.quorate.testkit.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Recovers a group from a disaster, with {@code raft recover}, {@code raft restore} or a copied
 * backup. A damaged backup must be refused, and a tool may crash and be repeated. The new history
 * must contain what it was made from, survive the return of the old nodes, and reach empty ones.
 */
final class Forks {
  private static final String APART = "histories-apart";
  private static final String KEPT = "fork-keeps-data";
  private static final SnapshotMark EMPTY = SnapshotMark.beginning(Membership.NONE);

  private final World world;
  private final Counts counts;
  private final SplittableRandom random;
  private final ScriptedGroup old;

  private record Backup(String name, byte[] bytes) {
    Disk copyTo(Disk directory) throws IOException {
      try (DiskFile file = directory.create(name)) {
        file.write(ByteBuffer.wrap(bytes), 0);
        file.force();
      }
      directory.syncDirectory();
      return directory;
    }

    /** Damages anything but the trailer, without which a backup is still complete. */
    Backup damaged(SplittableRandom random) {
      int at = random.nextInt(bytes.length - 16);
      byte[] flipped = bytes.clone();
      flipped[at] ^= (byte) (1 << random.nextInt(8));
      return new Backup(name, random.nextBoolean() ? flipped : Arrays.copyOf(bytes, at));
    }
  }

  Forks(World world, Counts counts) {
    this.world = world;
    this.counts = counts;
    random = world.stream("forks");
    old = new ScriptedGroup(world, random, Membership.of(1, 2, 3));
  }

  void run() {
    try {
      ScriptedGroup fork = fork(old);
      if (random.nextInt(4) == 0) {
        fork(fork);
      }
    } catch (IOException | RuntimeException e) {
      world.violate(KEPT, "the recovery fails: " + e);
    }
  }

  private ScriptedGroup fork(ScriptedGroup parent) throws IOException {
    String inherited = parent.work();
    Backup backup = backUp(parent);
    parent.work();
    SimNode survivor = parent.node(random.nextLong(1, 4));
    String survived = parent.read(survivor);
    parent.nodes.forEach(SimNode::crash);
    ScriptedGroup fork = new ScriptedGroup(world, random, Membership.NONE);
    fork.nodes.forEach(SimNode::crash);
    SimNode first = fork.node(survivor.id());
    List<SimNode> founders = List.of(first);
    switch (random.nextInt(3)) {
      case 0 -> {
        inherited = survived;
        recover(survivor, first);
      }
      case 1 -> restore(backup, first);
      default -> {
        founders = List.of(first, fork.node(first.id() % 3 + 1));
        for (SimNode each : fork.nodes) {
          copy(backup, each);
        }
      }
    }
    founders.forEach(SimNode::start);
    parent.judge.agreed().all().stream()
        .takeWhile(batch -> isInherited(batch, first))
        .forEach(fork.judge.agreed()::append);
    String text = fork.work();
    fork.require(text.startsWith(inherited), KEPT, "'%s' became '%s'".formatted(inherited, text));
    meet(parent, fork);
    grow(fork, text);
    return fork;
  }

  private static boolean isInherited(EntryBatch batch, SimNode node) {
    return batch.lastIndex() <= node.written().baseIndex()
        || batch.equals(node.written().batchOf(batch.lastIndex()));
  }

  private static WalDisk disk(SimNode node) {
    return (WalDisk) node.disk();
  }

  private static Backup backUp(ScriptedGroup group) throws IOException {
    SimNode leader = group.leader();
    leader.onLoop(Replica::snapshotNow);
    group.write();
    SimDisk files = disk(leader).snapshotFiles();
    String name =
        files.list().stream().filter(each -> each.endsWith(".snapshot")).toList().getLast();
    return new Backup(name, files.contents(name));
  }

  private static StoredReplica open(RaftStore log, Disk snapshots) {
    return StoredReplica.open(log, 0, EMPTY, SnapshotStore.open(snapshots, 256));
  }

  private void recover(SimNode survivor, SimNode node) throws IOException {
    counts.fault("fork-recover");
    node.storage().swap(survivor.storage());
    node.promised().forgetBefore();
    NodeIds voters = random.nextBoolean() ? NodeIds.of(node.id()) : NodeIds.of(1, 2, 3);
    WalDisk.Tool tool = (log, snapshots) -> open(log, snapshots).fork(voters, random.nextLong());
    while (random.nextBoolean()) {
      disk(node).interrupt(tool);
    }
    disk(node).run(tool);
  }

  private WalDisk.Tool restoring(Backup backup, long node) {
    return (log, snapshots) ->
        StoredReplica.restore(log, 0, snapshots, backup.copyTo(new SimDisk()), backup.name, node)
            .fork(NodeIds.of(node), random.nextLong());
  }

  private void restore(Backup backup, SimNode node) throws IOException {
    counts.fault("fork-restore");
    maybeWipe(node);
    requireRefusal(node, restoring(backup.damaged(random), node.id()));
    if (random.nextBoolean()) {
      disk(node).interrupt(restoring(backup, node.id()));
    }
    // Once the snapshot is in place, the node starts from it even if the tool has crashed.
    if (disk(node).snapshotFiles().list().stream().noneMatch(backup.name::equals)) {
      disk(node).run(restoring(backup, node.id()));
    }
  }

  private void copy(Backup backup, SimNode node) throws IOException {
    counts.fault("fork-copy");
    maybeWipe(node);
    if (random.nextBoolean()) {
      disk(node).run((log, snapshots) -> backup.damaged(random).copyTo(snapshots));
      requireRefusal(node, Forks::open);
      requireRefusal(node, Forks::open);
      disk(node).run((log, snapshots) -> snapshots.delete(backup.name));
    }
    disk(node).run((log, snapshots) -> backup.copyTo(snapshots));
    while (random.nextBoolean()) {
      node.storage().crashInRecovery();
    }
  }

  /** Leaves either an empty directory, or that of a node which was waiting to join. */
  private void maybeWipe(SimNode node) {
    if (random.nextBoolean()) {
      node.storage().renew();
      node.promised().forgetBefore();
    }
  }

  private void requireRefusal(SimNode node, WalDisk.Tool tool) throws IOException {
    try {
      disk(node).run(tool);
      world.violate(KEPT, "a damaged backup is accepted");
    } catch (SnapshotDamagedException expected) {
      counts.fault("damaged-backup");
    }
  }

  /** Starts the old nodes whose ids the fork does not use yet, and lets the two sides meet. */
  private void meet(ScriptedGroup parent, ScriptedGroup fork) {
    List<SimNode> returned =
        parent.nodes.stream().filter(node -> !fork.node(node.id()).isUp()).toList();
    returned.forEach(SimNode::start);
    if (returned.size() > 1) {
      parent.work();
      parent.advance(1);
    }
    Supplier<List<String>> logs =
        () ->
            Stream.concat(returned.stream(), fork.nodes.stream().filter(SimNode::isUp))
                .map(Forks::describe)
                .toList();
    fork.advance(1);
    List<String> before = logs.get();
    parent.connectTo(fork);
    fork.connectTo(parent);
    fork.advance(4);
    fork.require(logs.get().equals(before), APART, "%s became %s".formatted(before, logs.get()));
    returned.forEach(SimNode::crash);
  }

  private static String describe(SimNode node) {
    Status status = node.status();
    return "node %d, %s, last entry %d, in doubt %s"
        .formatted(node.id(), status.hardState(), status.lastIndex(), status.inDoubt());
  }

  /** Adds the remaining nodes, restarts all, and reads from each. */
  private void grow(ScriptedGroup fork, String text) {
    fork.advance(1);
    fork.nodes.forEach(SimNode::start);
    fork.connectTo(fork);
    List<MembershipChange> joins =
        fork.nodes.stream()
            .map(SimNode::id)
            .filter(id -> !fork.leader().status().membership().members().contains(id))
            .<MembershipChange>map(MembershipChange.Join::new)
            .toList();
    if (!joins.isEmpty()) {
      fork.leader().onLoop(replica -> replica.changeMembership(joins, new CompletableFuture<>()));
    }
    fork.advance(4);
    fork.nodes.forEach(SimNode::crash);
    fork.nodes.forEach(SimNode::start);
    for (SimNode node : fork.nodes) {
      String found = fork.read(node);
      fork.require(
          found.startsWith(text),
          KEPT,
          "node %d has '%s' (expected: '%s')".formatted(node.id(), found, text));
    }
    Membership members = fork.leader().status().membership();
    fork.require(members.equals(Membership.of(1, 2, 3)), KEPT, "the members are " + members);
  }
}
