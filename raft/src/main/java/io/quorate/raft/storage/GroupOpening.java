package io.quorate.raft.storage;

import static java.util.Objects.requireNonNullElse;

import io.quorate.core.wal.WriteAheadLog;
import io.quorate.raft.core.Restored;
import io.quorate.raft.core.Starts;
import io.quorate.raft.log.LogIndex;
import io.quorate.raft.log.SnapshotMark;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a group from the shared log, its {@link HardStateSlots} and its snapshots, and makes the
 * recovered state durable.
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

  GroupStore open(GroupEvents log) {
    HardStateSlots slots = new HardStateSlots(store.disk(), group);
    try {
      slots.read();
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
        groupStore(slots, state, recovered, snapshot, starts(slots.starts(), before.boot(), state));
    opened.begin(recovered.unrepaired());
    return opened;
  }

  /**
   * Returns whether the node starts without a membership, as one that joins an existing group does.
   * Such a node must not vote until a leader has replicated all committed entries to it, because
   * the first configuration that it receives may be obsolete.
   */
  private static boolean hasNoMembership(SnapshotMark snapshot) {
    return snapshot.index() == 0 && snapshot.membership().members().isEmpty();
  }

  private Starts starts(StartsFile file, long before, GroupState state) {
    try {
      Starts found = file.read();
      Starts starts = found == null ? Starts.NONE : found;
      if (before > 0 && !starts.remembers(before)) {
        starts = starts.started(before);
      }
      return starts.started(state.boot());
    } catch (IOException e) {
      throw store.fail(e);
    }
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
