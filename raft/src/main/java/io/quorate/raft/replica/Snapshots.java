package io.quorate.raft.replica;

import io.quorate.raft.core.Input;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;

/** Takes a snapshot whenever enough was applied since the last one. Used on the loop. */
final class Snapshots {
  private final Replica replica;
  private final RaftCore core;
  private final Applier applying;
  private final ReplicaStore store;
  private final SnapshotVault vault;
  private final long everyBytes;

  /** The bytes that were applied since the last snapshot was started. */
  private long bytes;

  private boolean isTaking;

  /** Up to where the log is to be compacted, whatever it retains otherwise. */
  private long compactIndex;

  Snapshots(
      Replica replica,
      RaftCore core,
      Applier applying,
      ReplicaStore store,
      SnapshotVault vault,
      long everyBytes) {
    this.replica = replica;
    this.core = core;
    this.applying = applying;
    this.store = store;
    this.vault = vault;
    this.everyBytes = everyBytes;
  }

  void takeSoon() {
    bytes = Long.MAX_VALUE / 2;
    applied(0);
  }

  void compactSoon(long index) {
    compactIndex = index;
    replica.compact(index);
    if (isWanted(index) && !isTaking) {
      takeSoon();
    }
  }

  /** The leader's snapshot has replaced the state. */
  void restored() {
    bytes = 0;
  }

  /** So many more bytes were passed to the state machine. */
  void applied(long more) {
    bytes += more;
    long index = replica.handedIndex();
    if (isTaking || bytes < everyBytes || !isWanted(index)) {
      return;
    }
    Membership members = core.membershipAt(index);
    if (members.voters().isEmpty()) {
      // A node that is joining does not know the membership before its first configuration entry.
      return;
    }
    isTaking = true;
    bytes = 0;
    SnapshotMark mark = new SnapshotMark(index, core.termAt(index), members);
    applying.snapshot(
        mark,
        vault,
        saved -> {
          isTaking = false;
          // A newer snapshot may have been received from the leader meanwhile.
          if (saved && isWanted(index)) {
            store.snapshotTaken(mark);
            replica.step(new Input.SnapshotTaken(mark));
            replica.compact(compactIndex);
            applied(0); // Another one may have been asked for meanwhile.
          }
        });
  }

  private boolean isWanted(long index) {
    return replica.stopped() == null && index > core.status().snapshot().index();
  }
}
