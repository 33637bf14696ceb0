package io.quorate.raft.quorum;

import java.util.Objects;

/**
 * Decides elections and computes the commit index for one set of voters, by majority quorum. A
 * voter's match index is the highest log index that it is known to have replicated.
 *
 * <pre>
 *   quorum(n) = n / 2 + 1          any two quorums of n voters share a voter, because 2 * quorum(n) &gt; n
 *   committed = the quorum(n)-th largest match index
 * </pre>
 *
 * <p>A {@link JointQuorum} requires majorities of both the incoming and the outgoing voters.
 * Outside joint consensus the outgoing set is empty and must not affect the result, so an empty set
 * reports every election as won and every entry as committed. Immutable. Source: Ongaro and
 * Ousterhout, "In Search of an Understandable Consensus Algorithm", §5.3, §5.4.2.
 *
 * @param voters the set of voters
 */
public record Majority(NodeIds voters) {

  public Majority {
    Objects.requireNonNull(voters, "voters");
  }

  /** Returns the number of voters in a quorum. */
  public int quorum() {
    return voters.size() / 2 + 1;
  }

  /**
   * Returns the majority that applies while the voters in {@code lost} have lost their data. They
   * are excluded only if they are one of two voters, or two of four; see {@link
   * JointQuorum#without}.
   */
  Majority without(NodeIds lost) {
    NodeIds remaining = voters.filter(voter -> !lost.contains(voter));
    // Exactly half of the voters overlap every earlier quorum, so they suffice if all of them are
    // required. A majority requires all voters only in a set of one or two, hence the size limit.
    return remaining.size() <= 2 && 2 * remaining.size() == voters.size()
        ? new Majority(remaining)
        : this;
  }

  /**
   * Returns the highest log index that a quorum of voters has replicated, or {@link Long#MAX_VALUE}
   * if there are no voters.
   */
  public long committed(MatchIndex match) {
    int n = voters.size();
    if (n == 0) {
      return Long.MAX_VALUE;
    }
    // Sort the voters' match indexes. Insertion sort is used because there are few voters, and
    // this runs for each acknowledgement.
    long[] ascending = new long[n];
    for (int i = 0; i < n; i++) {
      long index = match.of(voters.at(i));
      int at = i;
      while (at > 0 && ascending[at - 1] > index) {
        ascending[at] = ascending[at - 1];
        at--;
      }
      ascending[at] = index;
    }
    return ascending[n - quorum()];
  }

  /**
   * Counts the votes so far. The election is won if a quorum has voted yes, lost if the missing
   * votes can no longer complete a quorum, and otherwise pending.
   */
  public VoteResult vote(Ballots ballots) {
    if (voters.isEmpty()) {
      return VoteResult.WON;
    }
    int yes = 0;
    int missing = 0;
    for (int i = 0; i < voters.size(); i++) {
      switch (ballots.of(voters.at(i))) {
        case YES -> yes++;
        case MISSING -> missing++;
        case NO -> {}
      }
    }
    if (yes >= quorum()) {
      return VoteResult.WON;
    }
    return yes + missing >= quorum() ? VoteResult.PENDING : VoteResult.LOST;
  }

  /** Returns text in the form {@code (1 2 3)}. */
  @Override
  public String toString() {
    return voters.toString();
  }
}
