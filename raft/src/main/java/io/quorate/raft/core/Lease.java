package io.quorate.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The leader's lease: until it ends, no other node can have become leader.
 *
 * <pre>
 *   until = sent(r) + electionTimeout / (1 + clockDriftMax)
 *   where r is the last heartbeat round that a quorum has acknowledged
 * </pre>
 *
 * <p>A node that acknowledged round r received it after it was sent, and then ignores candidates
 * for one election timeout on its own clock. Every election quorum includes such a node, so no new
 * leader can commit a write that a lease read would miss (thesis §6.4.1). The lease is measured
 * from the time of sending because the response may be delayed arbitrarily. It also expires while
 * this process is paused, since the clock keeps running.
 *
 * <p>A node with leases enabled refuses to vote during the first election timeout after it starts,
 * because it may have acknowledged a round before its restart.
 */
final class Lease {
  private record Sent(long round, long at) {}

  private final CoreState state;
  private final Deque<Sent> sent = new ArrayDeque<>();
  private final long lengthNanos;
  private long untilNanos = Long.MIN_VALUE;
  private boolean isRevoked;

  Lease(CoreState state) {
    this.state = state;
    lengthNanos = (long) (state.electionNanos() / (1 + state.config.clockDriftMax()));
  }

  void sent(long round) {
    // A round this old can no longer extend the lease. A single-node group confirms rounds only for
    // reads, so nothing else may ever remove it.
    while (!sent.isEmpty() && state.now - sent.peek().at >= lengthNanos) {
      sent.remove();
    }
    sent.add(new Sent(round, state.now));
  }

  void confirmed(long round) {
    while (!sent.isEmpty() && sent.peek().round <= round) {
      untilNanos = sent.remove().at + lengthNanos;
    }
  }

  /**
   * Revokes the lease for the rest of this term. The target of a leadership transfer bypasses
   * leader stickiness, and its {@code TimeoutNow} may be delayed arbitrarily. It could therefore be
   * elected during any later lease, even after the transfer has timed out, and lease reads would be
   * stale.
   */
  void revoke() {
    isRevoked = true;
  }

  boolean isHeld() {
    return state.config.leases() == CoreConfig.Leases.ON
        && !isRevoked
        && untilNanos != Long.MIN_VALUE
        && state.now - untilNanos < 0;
  }
}
