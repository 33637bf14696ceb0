package io.quorate.raft.internal.replica;

import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.Restored;
import io.quorate.raft.core.Starts;
import io.quorate.raft.internal.IdentityStamp;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides whether a directory without a final identity may take that of its peers.
 *
 * <p>Each peer reports the last start of this node that it has recorded. If the directory contains
 * that start, it is the one that the peer knows. Otherwise it may come from another group: its
 * entries would be kept wherever terms and indexes happen to match, and its records of starts would
 * convince the peers that they have lost data. A directory that holds only the traces of elections
 * forgets them. One with data, which only an earlier release leaves, is refused and kept.
 *
 * <p>A node that forgets in this way also forgets its peers' starts. Like a node that starts late,
 * it is then no witness if they lose their disks.
 */
final class UnverifiedLog {
  enum Verdict {
    MEMBER,
    UNDECIDED,
    FOREIGN
  }

  private final Replica replica;
  private final RaftCore core;
  private final Starts starts;
  private final long boot;
  private final boolean hasEntries;
  private final Set<Long> unanswered = new HashSet<>();
  private final Set<Long> confirming = new HashSet<>();
  private final Set<Long> disputing = new HashSet<>();
  private boolean isUnverified;

  /** The identity of a peer that has recognized this directory. */
  private long confirmedIdentity;

  /** The last write with which the core has forgotten its elections. */
  private long resetWrite;

  UnverifiedLog(Replica replica, RaftCore core, Restored restored, long storedStamp) {
    this.replica = replica;
    this.core = core;
    starts = restored.starts();
    boot = restored.boot();
    hasEntries = restored.log().lastIndex() > 0;
    isUnverified =
        storedStamp != IdentityStamp.ABSENT
            && !IdentityStamp.isFinal(storedStamp)
            && !IdentityStamp.isMixed(storedStamp)
            && (hasEntries || !starts.others().isEmpty());
    // Peers do not report their records to a node that already knows that it has lost data.
    if (isUnverified && !starts.own().isEmpty() && !starts.lost()) {
      for (long member : restored.log().membership().members().toArray()) {
        unanswered.add(member);
      }
    }
  }

  /** Records the boot number that a peer reports for this node. Only its first answer counts. */
  void answered(long peer, long reported) {
    if (unanswered.remove(peer) && reported != boot) {
      (starts.remembers(reported) ? confirming : disputing).add(peer);
    }
  }

  /** Judges this directory against a peer with a different, final identity. */
  Verdict verdict(long peer, long identity, long ownStamp) {
    if (confirming.contains(peer)) {
      confirmedIdentity = identity;
    }
    if (isUnverified && identity != confirmedIdentity) {
      // Without any identity, even empty entries may have been committed by an earlier release.
      if (!core.isBlank()
          || (!IdentityStamp.isPresent(ownStamp) && core.status().lastIndex() > 0)) {
        return hasEntries ? verdictOnData(peer) : Verdict.MEMBER;
      }
      if (unanswered.contains(peer) && !core.status().inDoubt()) {
        return Verdict.UNDECIDED;
      }
      isUnverified = false;
      replica.run((now, out) -> resetWrite = core.forgetElections(now, out));
    } else if (hasEntriesOfAnotherElection(ownStamp)) {
      replica.run((now, out) -> resetWrite = core.discardEntries(now, out));
    }
    return replica.isDurable(resetWrite) ? Verdict.MEMBER : Verdict.UNDECIDED;
  }

  /**
   * Entries under another provisional identity are not the group's, and may list other members. A
   * node that kept them could be elected by those members under the group's identity.
   */
  private boolean hasEntriesOfAnotherElection(long ownStamp) {
    return IdentityStamp.isPresent(ownStamp)
        && !IdentityStamp.isFinal(ownStamp)
        && !IdentityStamp.isMixed(ownStamp)
        && core.status().lastIndex() > 0
        && core.isBlank();
  }

  private Verdict verdictOnData(long peer) {
    if (unanswered.contains(peer)) {
      return Verdict.UNDECIDED;
    }
    return disputing.contains(peer) ? Verdict.FOREIGN : Verdict.MEMBER;
  }
}
