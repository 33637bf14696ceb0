package io.quorate.raft.replica;

import io.quorate.raft.core.Restored;
import io.quorate.raft.core.Starts;
import io.quorate.raft.internal.IdentityStamp;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides whether a log without a final group identity belongs to the peers' group. A crash around
 * a group's first commit leaves such a log.
 *
 * <p>Each peer reports the last start of this node that it has recorded. If the directory contains
 * that start, it is the one that the peer knows. Otherwise it may come from another group. Treating
 * that as ordinary data loss would keep its entries wherever terms and indexes happen to match, and
 * its records of starts would convince the peers that they have lost data.
 */
final class UnverifiedLog {
  private final Starts starts;
  private final Set<Long> unanswered = new HashSet<>();
  private final Set<Long> disputing = new HashSet<>();

  UnverifiedLog(Restored restored, long storedStamp) {
    starts = restored.starts();
    boolean lacksIdentity =
        storedStamp != IdentityStamp.ABSENT
            && !IdentityStamp.isFinal(storedStamp)
            && !IdentityStamp.isMixed(storedStamp);
    // Peers do not report their records to a node that already knows that it has lost data.
    boolean getsAnswers = !starts.own().isEmpty() && !starts.lost();
    if (lacksIdentity && getsAnswers && restored.log().lastIndex() > 0) {
      for (long member : restored.log().membership().members().toArray()) {
        unanswered.add(member);
      }
    }
  }

  /** Records the boot number that a peer reports for this node. Only its first answer counts. */
  void answered(long peer, long boot) {
    if (unanswered.remove(peer) && !starts.remembers(boot)) {
      disputing.add(peer);
    }
  }

  /** Stops waiting for a peer that the transport cannot ask. */
  void skip(long peer) {
    unanswered.remove(peer);
  }

  boolean awaits(long peer) {
    return unanswered.contains(peer);
  }

  boolean isDisputedBy(long peer) {
    return disputing.contains(peer);
  }
}
