package io.quorate.raft.internal.storage;

import static java.util.Objects.requireNonNullElse;

import io.quorate.core.wal.WriteAheadLog;
import io.quorate.raft.core.Restored;
import io.quorate.raft.core.Starts;
import io.quorate.raft.log.LogIndex;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.storage.SnapshotDamagedException;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a group from the shared log, its {@link HardStateSlots} and its snapshots, and makes the
 * recovered state durable.
 *
 * <p>The doubt and the handling of any damage are stored too, so discarded entries cannot return. A
 * completely received snapshot counts even if the log does not mention it, because its content is
 * committed.
 */
final class GroupOpening {
  private static final Logger LOG = LoggerFactory.getLogger(GroupOpening.class);

  private final RaftStore store;
  private final WriteAheadLog wal;
  private final int group;
  private final SnapshotMark beginning;
  private final SnapshotStore snapshots;
  private final Runnable changed;

  GroupOpening(
      RaftStore store,
      int group,
      SnapshotMark beginning,
      SnapshotStore snapshots,
      Runnable changed) {
    this.store = store;
    this.wal = store.wal();
    this.group = group;
    this.beginning = beginning;
    this.snapshots = snapshots;
    this.changed = changed;
  }

  /**
   * Opens the group. Without an identity, only the log is recovered, and no snapshot is refused.
   */
  GroupStore open(GroupEvents log, @Nullable StoredIdentity identity) {
    HardStateSlots slots = new HardStateSlots(store.disk(), group);
    Starts starts;
    try {
      slots.read();
      starts = requireNonNullElse(slots.starts().read(), Starts.NONE);
    } catch (IOException e) {
      throw store.fail(e);
    }
    boolean isTruncated = isTruncated(log, slots);
    if (isTruncated) {
      log.addUnreadableRange(wal.recovery().nextPosition(), wal.recovery().nextPosition());
    }
    GroupState before = HardStateRecovery.of(log, slots, isTruncated);
    SnapshotMark snapshot = snapshot(log);
    LogFold.RecoveredLog recovered = new LogFold(log.events()).on(snapshot);
    if (recovered.unrepaired().size() > Checkpoint.REPAIRED_RANGES_MAX) {
      recovered =
          new LogFold.RecoveredLog(snapshot.index(), snapshot.term(), List.of(), true, List.of());
    }
    boolean isNew = isNew(log, slots);
    long recordedIndex = requireNonNullElse(log.snapshot(), beginning).index();
    if (identity != null) {
      requireRepairable(log, snapshot, starts, isNew);
    }
    if (identity != null
        && identity.open(isNew, recovered.lastIndex() > 0, recordedIndex, store::random)) {
      // The node may have been waiting to join a group; the backup replaces that.
      before = before.logInDoubt(false);
      starts = new Starts(0, false, 0, starts.own(), new TreeMap<>(), false);
    }
    boolean joins = !log.isKnown() && slots.isAbsent() && hasNoMembership(snapshot);
    GroupState state =
        before
            .boot(before.nextBoot(store.random()))
            .logInDoubt(before.logInDoubt() || recovered.inDoubt() || joins);
    if (state.term() < recovered.lastTerm()) {
      state =
          new GroupState(
              recovered.lastTerm(), 0, state.boot(), state.logInDoubt(), state.voteInDoubt());
    }
    if (!joins) {
      warnIfInDoubt(state, recovered, snapshot);
    }
    GroupStore opened =
        groupStore(slots, state, recovered, snapshot, started(starts, before.boot(), state));
    opened.begin(recovered.unrepaired());
    snapshots.deleteObsolete();
    snapshots.install(snapshot); // Newer ones can arrive before the state machine has opened it.

    return opened;
  }

  /** Returns whether this node has never taken part in a term, and so has no history. */
  static boolean isNew(GroupEvents log, HardStateSlots slots) {
    HardStateSlots.@Nullable Slot newest = slots.newest();
    return (newest == null || newest.state().term() == 0)
        && (slots.isComplete() || log.state().term() == 0);
  }

  /**
   * Refuses to start without a damaged snapshot if that is all the history there is: in a backup,
   * in a directory that a tool has prepared, or on the only member. Peers repair any other node.
   */
  private void requireRepairable(
      GroupEvents log, SnapshotMark usable, Starts starts, boolean isNew) {
    SnapshotDamagedException damage = snapshots.scan().damage;
    if (damage != null && (isNew || isOnlyCopy(log, usable, starts))) {
      throw new SnapshotDamagedException(
          damage, "the group cannot start without this snapshot: replace it with an intact copy");
    }
  }

  private static boolean isOnlyCopy(GroupEvents log, SnapshotMark usable, Starts starts) {
    SnapshotMark recorded = log.snapshot();
    if (recorded == null) {
      return false;
    }
    LogFold.RecoveredLog whole = new LogFold(log.events()).on(recorded);
    LogIndex index = new LogIndex(whole.baseIndex(), whole.baseTerm(), recorded);
    whole.batches().forEach(each -> index.append(each.batch()));
    boolean isAlone =
        starts.node() == 0
            ? !starts.own().isEmpty()
            : starts.alone() || index.membership().members().equals(NodeIds.of(starts.node()));
    return isAlone && !whole.inDoubt() && whole.baseIndex() > usable.index();
  }

  /**
   * Returns whether the node starts without a membership, as one that joins an existing group does.
   * Such a node must not vote until a leader has replicated all committed entries to it, because
   * the first configuration that it receives may be obsolete.
   */
  private static boolean hasNoMembership(SnapshotMark snapshot) {
    return snapshot.index() == 0 && snapshot.membership().members().isEmpty();
  }

  private static Starts started(Starts found, long before, GroupState state) {
    Starts starts = before > 0 && !found.remembers(before) ? found.started(before) : found;
    return starts.started(state.boot());
  }

  /** Whether the log ends before a position that was durable, or is missing. */
  private boolean isTruncated(GroupEvents log, HardStateSlots slots) {
    HardStateSlots.@Nullable Slot newest = slots.newest();
    if (newest == null) {
      return false;
    }
    return !log.isKnown() || newest.proven() > wal.recovery().nextPosition();
  }

  /**
   * The newest readable snapshot; if there is none, the empty one with the last known membership.
   */
  private SnapshotMark snapshot(GroupEvents log) {
    SnapshotMark newest = snapshots.covered().orElse(null);
    if (newest != null) {
      return newest;
    }
    SnapshotMark known = requireNonNullElse(log.snapshot(), beginning);
    return SnapshotMark.beginning(known.membership());
  }

  private GroupStore groupStore(
      HardStateSlots slots,
      GroupState state,
      LogFold.RecoveredLog recovered,
      SnapshotMark snapshot,
      Starts starts) {
    LogIndex index = new LogIndex(recovered.baseIndex(), recovered.baseTerm(), snapshot);
    LogPositions positions =
        new LogPositions(
            recovered.baseIndex(), recovered.baseTerm(), store.config().cacheBytesMax());
    for (LogEvent.Batch each : recovered.batches()) {
      index.append(each.batch());
      positions.restore(
          each.batch().firstIndex(), each.batch().term(), each.start(), each.batch().lastIndex());
    }
    Restored restored =
        new Restored(state.hardState(), index, snapshot, state.boot(), state.logInDoubt(), starts);
    return new GroupStore(store, group, restored, state, positions, snapshots, slots, changed);
  }

  private void warnIfInDoubt(
      GroupState state, LogFold.RecoveredLog recovered, SnapshotMark snapshot) {
    if (state.logInDoubt() || state.voteInDoubt()) {
      LOG.warn(
          "raft.group.in-doubt group={} voteInDoubt={} snapshot={} base={} last={} boot={}",
          group,
          state.voteInDoubt(),
          snapshot.index(),
          recovered.baseIndex(),
          recovered.lastIndex(),
          state.boot());
    }
  }
}
