package io.quorate.raftsim.internal.invariant;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.Status;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raftsim.internal.disk.DiskState;
import io.quorate.raftsim.internal.disk.StoredLog;
import io.quorate.raftsim.internal.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The invariant checker of a simulation. It passes each event to all invariants, and maintains the
 * committed log: the batches that any node has reported as committed. If two nodes commit different
 * batches at one index, it reports an {@code agreement} violation.
 */
public final class Judge implements GroupView {
  private final World world;
  private final List<NodeView> nodes = new ArrayList<>();
  private final DiskLosses losses = new DiskLosses();
  private final List<Invariant> invariants;
  private final StoredLog committedLog = new StoredLog();
  private boolean hasLogChanged;

  /** Creates the checks of a group that begins with an empty log. */
  public Judge(World world) {
    this(world, true);
  }

  private Judge(World world, boolean isOneGroup) {
    this.world = world;
    invariants = isOneGroup ? invariants(losses) : List.of();
  }

  /**
   * Creates a checker for nodes that may belong to different groups. It checks no group invariants,
   * and reports only failures of individual nodes, such as unexpected exceptions.
   */
  public static Judge ofSingleNodes(World world) {
    return new Judge(world, false);
  }

  /** All invariants, in their initial state. */
  static List<Invariant> invariants(DiskLosses losses) {
    return List.of(
        new ElectionSafety(),
        new LogMatching(),
        new LeaderCompleteness(),
        new StateMachineSafety(),
        new CommittedIsDurable(),
        new MonotonicIndexes(),
        new OneVotePerTerm(),
        new DurableBeforeSend(),
        new DurableWritesSurvive(),
        new OneChangeAtATime(),
        new SnapshotsEqual(),
        new LeaderAppendsOnly(),
        new StartRecordedBeforeSend(),
        losses);
  }

  /** Returns the invariant that tracks wiped and replaced disks. */
  public DiskLosses losses() {
    return losses;
  }

  /** See {@link DiskLosses#lost}. */
  public void lost(NodeView node, Set<Long> witnesses, boolean voter) {
    losses.lost(node.id(), witnesses, voter);
    invariants.forEach(each -> each.onLost(this, node));
  }

  /** Adds a node. */
  public void join(NodeView node) {
    nodes.add(node);
  }

  @Override
  public List<NodeView> nodes() {
    return nodes;
  }

  /** Returns the committed log. */
  @Override
  public StoredLog agreed() {
    return committedLog;
  }

  @Override
  public void violate(String invariant, String what) {
    world.violate(invariant, what);
  }

  /** See {@link Invariant#onStart}. */
  public void started(NodeView node, DiskState durable, StoredLog recovered) {
    invariants.forEach(each -> each.onStart(this, node, durable, recovered));
  }

  /** See {@link Invariant#onStep}. */
  public void stepped(NodeView node, Status before, Status after) {
    if (!hasLogChanged && isUnchanged(before, after)) {
      return;
    }
    hasLogChanged = false;
    committed(node, before, after);
    for (Invariant each : invariants) {
      each.onStep(this, node, before, after);
    }
  }

  /** Most steps change nothing that an invariant compares. */
  private static boolean isUnchanged(Status before, Status after) {
    return before.role() == after.role()
        && before.hardState().equals(after.hardState())
        && before.commitIndex() == after.commitIndex()
        && before.applyIndex() == after.applyIndex()
        && before.lastIndex() == after.lastIndex()
        && before.baseIndex() == after.baseIndex()
        && before.snapshot().index() == after.snapshot().index();
  }

  /** Records the entries that a node has committed in a step. */
  public void committed(NodeView node, Status before, Status after) {
    if (!invariants.isEmpty() && after.commitIndex() > before.commitIndex()) {
      recordCommitted(node, before.commitIndex(), after);
    }
  }

  private void recordCommitted(NodeView node, long before, Status after) {
    StoredLog log = node.written();
    long index = Math.max(before, log.baseIndex());
    if (index > before && (committedLog.term(index) != log.term(index))) {
      violate(
          "agreement",
          "node %d installed a snapshot of entry %d, term %d; on another node it has term %d"
              .formatted(node.id(), index, log.term(index), committedLog.term(index)));
      return;
    }
    while (index < after.commitIndex()) {
      EntryBatch batch = log.batchOf(index + 1);
      if (batch == null) {
        violate(
            "agreement",
            "node %d commits entry %d, which is not in its log".formatted(node.id(), index + 1));
        return;
      }
      index = batch.lastIndex();
      if (index <= committedLog.lastIndex()) {
        EntryBatch other = committedLog.batchOf(index);
        if (!batch.equals(other)) {
          violate(
              "agreement",
              "node %d commits entry %d with term %d, on another node it has term %d"
                  .formatted(node.id(), index, batch.term(), committedLog.term(index)));
        }
      } else if (batch.firstIndex() != committedLog.lastIndex() + 1) {
        violate(
            "agreement",
            "node %d commits a batch ending at index %d that does not start right after the committed log"
                .formatted(node.id(), index));
      } else {
        committedLog.append(batch);
        for (Invariant each : invariants) {
          each.onAgreed(this, node, batch);
        }
      }
    }
  }

  /** See {@link Invariant#onAppend}. */
  public void appends(NodeView node, EntryBatch batch) {
    hasLogChanged = true;
    for (Invariant each : invariants) {
      each.onAppend(this, node, batch);
    }
  }

  /** See {@link Invariant#onTruncate}. */
  public void truncates(NodeView node, long firstIndex) {
    hasLogChanged = true;
    invariants.forEach(each -> each.onTruncate(this, node, firstIndex));
  }

  /** See {@link Invariant#onInstall}. */
  public void installs(NodeView node, SnapshotMark mark) {
    hasLogChanged = true;
    invariants.forEach(each -> each.onInstall(this, node, mark));
  }

  /** See {@link Invariant#onSend}. */
  public void sends(NodeView node, long to, Message message) {
    for (Invariant each : invariants) {
      each.onSend(this, node, to, message);
    }
  }

  /** See {@link Invariant#onApplied}. */
  public void applied(NodeView node, long index, long hash) {
    for (Invariant each : invariants) {
      each.onApplied(this, node, index, hash);
    }
  }

  /** See {@link Invariant#onResult}. */
  public void returned(NodeView node, long index, long hash) {
    for (Invariant each : invariants) {
      each.onResult(this, node, index, hash);
    }
  }

  /** See {@link Invariant#onSnapshot}. */
  public void snapshot(NodeView node, SnapshotMark mark, long hash) {
    invariants.forEach(each -> each.onSnapshot(this, node, mark, hash));
  }
}
