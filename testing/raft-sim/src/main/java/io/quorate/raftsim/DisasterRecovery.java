package io.quorate.raftsim;

import io.quorate.core.wal.Disk;
import io.quorate.raft.core.Status;
import io.quorate.raft.internal.storage.RaftStore;
import io.quorate.raft.internal.storage.SnapshotStore;
import io.quorate.raft.internal.storage.StoredReplica;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.storage.SnapshotDamagedException;
import io.quorate.raftsim.internal.disk.DiskState;
import io.quorate.raftsim.internal.disk.StoredLog;
import io.quorate.raftsim.internal.disk.WalDisk;
import io.quorate.raftsim.internal.node.Counts;
import io.quorate.raftsim.internal.node.SimNode;
import io.quorate.raftsim.internal.world.World;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Recovers a group from a disaster, with {@code raft recover}, {@code raft restore} or a copied
 * backup. A damaged backup must be refused, and a tool may crash and be repeated. The recovered
 * group is a fork of the old one. It must keep the data of its backup or surviving node, reject old
 * nodes that return, and replicate to empty ones.
 *
 * <p>A <em>fork</em> starts from the old group's data but has a new cluster ID, so the two groups
 * must never replicate to each other.
 */
final class DisasterRecovery {
  private static final String GROUPS_ISOLATED = "histories-apart";
  private static final String KEEPS_DATA = "fork-keeps-data";
  private static final NodeIds ALL = NodeIds.of(1, 2, 3);
  private static final SnapshotMark EMPTY = SnapshotMark.beginning(Membership.NONE);

  private enum Method {
    RECOVER,
    RESTORE_ALONE,
    RESTORE_WITH_MEMBERS,
    COPY_BACKUP
  }

  private final World world;
  private final Counts counts;
  private final SplittableRandom random;
  private final ScriptedGroup old;

  DisasterRecovery(World world, Counts counts) {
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
      world.violate(KEEPS_DATA, "the recovery fails: " + e);
    }
  }

  private ScriptedGroup fork(ScriptedGroup parent) throws IOException {
    String inherited = parent.writeSeveral();
    Backup backup = Backup.of(parent);
    parent.writeSeveral();
    SimNode survivor = parent.node(random.nextLong(1, 4));
    long usedTerm = parent.term();
    String survived = parent.read(survivor);
    parent.nodes.forEach(SimNode::crash);
    ScriptedGroup fork = new ScriptedGroup(world, random, Membership.NONE);
    fork.nodes.forEach(SimNode::crash);
    SimNode first = fork.node(survivor.id());
    List<SimNode> initialNodes = List.of(first);
    Method method = Method.values()[random.nextInt(4)];
    long term =
        method == Method.RESTORE_WITH_MEMBERS
                || (method != Method.COPY_BACKUP && random.nextBoolean())
            ? usedTerm + random.nextLong(1, 1L << 40)
            : 0;
    if (method == Method.RECOVER) {
      inherited = survived;
      recover(survivor, first, term);
    } else if (method == Method.RESTORE_ALONE) {
      // A single-node restore stores an explicit term as its last step, and after a crash must be
      // repeated on an empty directory. Inject crashes only if no term is specified.
      restore(backup, first, term == 0, file -> file.restoreAlone(first.id(), term, random));
    } else {
      initialNodes = List.of(first, fork.node(first.id() % 3 + 1));
      for (SimNode each : fork.nodes) {
        if (method == Method.RESTORE_WITH_MEMBERS) {
          restore(backup, each, true, file -> file.restore(ALL, term));
        } else {
          copy(backup, each);
        }
      }
    }
    initialNodes.forEach(SimNode::start);
    StoredLog parentCommitted = parent.invariantChecker.agreed();
    StoredLog forkCommitted = fork.invariantChecker.agreed();
    inherit(parentCommitted, forkCommitted, first, method == Method.RESTORE_WITH_MEMBERS);
    String text = fork.writeSeveral();
    fork.require(
        text.startsWith(inherited),
        KEEPS_DATA,
        "the recovered state should begin with '%s', but is '%s'".formatted(inherited, text));
    fork.require(fork.term() > term, "term-advances", "the term did not advance beyond " + term);
    restartOldNodes(parent, fork);
    grow(fork, text);
    return fork;
  }

  /**
   * Initializes the fork's expected committed log with the entries that its first node kept from
   * the parent. If the restore rewrote the snapshot's header, the log begins at that snapshot
   * instead.
   */
  private static void inherit(
      StoredLog parent, StoredLog fork, SimNode first, boolean hasNewHeader) {
    StoredLog base = hasNewHeader ? first.written() : parent;
    fork.resetTo(base.baseIndex(), base.baseTerm());
    if (!hasNewHeader) {
      parent.all().stream().takeWhile(batch -> isInherited(batch, first)).forEach(fork::append);
    }
  }

  private static boolean isInherited(EntryBatch batch, SimNode node) {
    return batch.lastIndex() <= node.written().baseIndex()
        || batch.equals(node.written().batchOf(batch.lastIndex()));
  }

  private static StoredReplica open(RaftStore log, Disk snapshots) {
    return StoredReplica.open(log, 0, EMPTY, SnapshotStore.open(snapshots, 256));
  }

  /**
   * Returns a tool that acts like {@code raft recover}. A term of 0 means that the operator
   * specifies no term.
   */
  static WalDisk.Tool recovery(NodeIds voters, long term, SplittableRandom random) {
    return (log, snapshots) -> open(log, snapshots).fork(voters, term, random.nextLong());
  }

  private void recover(SimNode survivor, SimNode node, long term) throws IOException {
    counts.fault("fork-recover");
    node.storage().swap(survivor.storage());
    DiskState durableState = node.promised();
    durableState.forgetBefore();
    WalDisk.Tool tool = recovery(random.nextBoolean() ? NodeIds.of(node.id()) : ALL, term, random);
    while (random.nextBoolean()) {
      node.disk().interrupt(tool);
    }
    node.disk().run(tool);
  }

  private void restore(
      Backup backup, SimNode node, boolean mayCrash, Function<Backup, WalDisk.Tool> tool)
      throws IOException {
    counts.fault("fork-restore");
    maybeWipe(node);
    requireRefusal(node, tool.apply(backup.damaged(random)));
    if (mayCrash && random.nextBoolean()) {
      node.disk().interrupt(tool.apply(backup));
    }
    // Once the snapshot is in place, the node starts from it even if the tool has crashed.
    if (node.disk().snapshotFiles().list().stream().noneMatch(name -> name.endsWith(".snapshot"))) {
      node.disk().run(tool.apply(backup));
    }
  }

  private void copy(Backup backup, SimNode node) throws IOException {
    counts.fault("fork-copy");
    maybeWipe(node);
    if (random.nextBoolean()) {
      node.disk().run((log, snapshots) -> backup.damaged(random).copyTo(snapshots));
      requireRefusal(node, DisasterRecovery::open);
      requireRefusal(node, DisasterRecovery::open);
      node.disk().run((log, snapshots) -> snapshots.delete(backup.name()));
    }
    node.disk().run((log, snapshots) -> backup.copyTo(snapshots));
    while (random.nextBoolean()) {
      node.storage().crashInRecovery();
    }
  }

  /**
   * Randomly wipes the node's disk. Otherwise it keeps the files that the node wrote while waiting
   * to join a group.
   */
  private void maybeWipe(SimNode node) {
    if (random.nextBoolean()) {
      node.storage().renew();
      DiskState durableState = node.promised();
      durableState.forgetBefore();
    }
  }

  private void requireRefusal(SimNode node, WalDisk.Tool tool) throws IOException {
    try {
      node.disk().run(tool);
      world.violate(KEEPS_DATA, "a damaged backup is accepted");
    } catch (SnapshotDamagedException expected) {
      counts.fault("damaged-backup");
    }
  }

  /**
   * Starts the old nodes whose ids the fork does not use yet, connects the two groups, and checks
   * that neither changes the other's logs.
   */
  private void restartOldNodes(ScriptedGroup parent, ScriptedGroup fork) {
    List<SimNode> returned =
        parent.nodes.stream().filter(node -> !fork.node(node.id()).isUp()).toList();
    returned.forEach(SimNode::start);
    if (returned.size() > 1) {
      parent.writeSeveral();
      parent.advance(1);
    }
    Supplier<List<String>> logs =
        () ->
            Stream.concat(returned.stream(), fork.nodes.stream().filter(SimNode::isUp))
                .map(DisasterRecovery::describe)
                .toList();
    fork.advance(1);
    List<String> before = logs.get();
    parent.connectTo(fork);
    fork.connectTo(parent);
    fork.advance(4);
    fork.require(
        logs.get().equals(before),
        GROUPS_ISOLATED,
        "connecting the old and the recovered group changed their nodes from %s to %s"
            .formatted(before, logs.get()));
    returned.forEach(SimNode::crash);
  }

  private static String describe(SimNode node) {
    Status status = node.status();
    return "node %d, %s, last entry %d, may lack entries: %s"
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
          KEEPS_DATA,
          "node %d has the state '%s', which should begin with '%s'"
              .formatted(node.id(), found, text));
    }
    Membership members = fork.leader().status().membership();
    fork.require(
        members.equals(Membership.of(1, 2, 3)),
        KEEPS_DATA,
        "nodes 1 to 3 should be voters after the recovery, but the membership is " + members);
  }
}
