package io.quorate.raft.internal.replica;

import io.quorate.raft.StateMismatchException;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.internal.DurableStore;
import io.quorate.raft.log.EntryBatch;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads committed entries and passes them to the state machine, subject to backpressure from the
 * {@link Applier}. Confined to the event loop.
 */
final class EntryFeed {
  private final Replica replica;
  private final RaftCore core;
  private final ReplicaEffects effects;
  private final Applier applier;
  private final long bytesMax;

  /** The last entry to be applied, and the last that was passed to the state machine. */
  private long wantedIndex;

  private long handedIndex;

  /** Whether entries to apply are being read from the disk. */
  private boolean loading;

  /**
   * The store of a durable state machine after a restart, until the log confirms that its last
   * applied entry is committed; otherwise null.
   */
  private @Nullable DurableStore unconfirmed;

  EntryFeed(
      Replica replica, RaftCore core, ReplicaEffects effects, Applier applier, long bytesMax) {
    this.replica = replica;
    this.core = core;
    this.effects = effects;
    this.applier = applier;
    this.bytesMax = bytesMax;
  }

  long wantedIndex() {
    return wantedIndex;
  }

  long handedIndex() {
    return handedIndex;
  }

  long backlogBytes() {
    return wantedIndex > handedIndex ? core.bytes(handedIndex + 1, wantedIndex) : 0;
  }

  /** Continues after a snapshot. */
  void skipTo(long index) {
    wantedIndex = index;
    handedIndex = index;
    unconfirmed = null;
  }

  /** Continues after the entries of a durable machine, even if the log has lost them. */
  void resume(DurableStore store) {
    handedIndex = store.openedIndex();
    applier.resumeAt(handedIndex);
    unconfirmed = store;
  }

  /**
   * Advances the core's commit index to the last entry in a durable state machine. A new leader
   * could otherwise deadlock: it may need a follower in order to commit anything, while that
   * follower needs a snapshot, which can only be taken of committed state.
   */
  void confirm(long stamp, long now) {
    if (unconfirmed != null && unconfirmed.mayBelongTo(stamp)) {
      core.wasApplied(handedIndex, unconfirmed.openedTerm(), now, effects);
    }
  }

  void committed(long index) {
    wantedIndex = index;
    if (unconfirmed == null) {
      return;
    }
    // A durable state machine holds only committed entries. By Leader Completeness (paper §5.4),
    // every leader's log contains its last entry, and no preceding entry has a higher term. A
    // mismatch means that the store belongs to a different history.
    long term = core.termAt(Math.min(index, handedIndex));
    boolean fits =
        index >= handedIndex
            ? term == unconfirmed.openedTerm()
            : term <= unconfirmed.openedTerm()
                && !(core.isLeader() && core.status().lastIndex() < handedIndex);
    if (!fits) {
      throw new StateMismatchException(
          "it ends at entry %d of term %d, which this group has not committed"
              .formatted(handedIndex, unconfirmed.openedTerm()));
    }
    if (index >= handedIndex) {
      unconfirmed = null;
    }
  }

  void pump() {
    while (!loading
        && replica.stopped() == null
        && handedIndex < wantedIndex
        && applier.hasRoom()) {
      long first = handedIndex + 1;
      long last = core.lastWithin(first, wantedIndex, bytesMax);
      loading = true;
      effects.load(
          first, last, batches -> loaded(first, batches), failure -> notLoaded(first, failure));
    }
  }

  /**
   * Handles a failed read of entries, which is fatal unless a snapshot has replaced them in the
   * meantime.
   */
  private void notLoaded(long first, IOException why) {
    loading = false;
    if (handedIndex == first - 1) {
      replica.stop(why);
    } else {
      pump();
    }
  }

  private void loaded(long first, List<EntryBatch> batches) {
    loading = false;
    // A snapshot may have replaced the entries while they were being loaded.
    if (replica.stopped() == null && handedIndex == first - 1) {
      for (EntryBatch batch : batches) {
        if (batch.firstIndex() != handedIndex + 1) {
          replica.stop(
              new IllegalStateException(
                  "the log returned entry %d, but the next entry to apply is %d"
                      .formatted(batch.firstIndex(), handedIndex + 1)));
          return;
        }
        handedIndex = batch.lastIndex();
      }
      replica.submitForApply(batches);
    }
    pump();
  }
}
