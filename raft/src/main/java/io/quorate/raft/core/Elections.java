package io.quorate.raft.core;

import io.quorate.raft.quorum.Ballots.Ballot;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.quorum.VoteResult;

/**
 * Elections: requests and grants votes. A candidate first asks whether it would win (pre-vote,
 * thesis §9.6), so that a node which cannot win does not raise the others' term. A node that hears
 * from a leader ignores candidates (thesis §4.2.3).
 */
final class Elections {
  private final CoreState state;
  private final IncarnationHandshake starts;

  /**
   * The voters that have granted their vote in the current election, and those that have denied it.
   */
  private NodeIds granted = NodeIds.none();

  private NodeIds denied = NodeIds.none();

  /** The voters that have lost data, and so do not vote in this election. */
  private NodeIds lost = NodeIds.none();

  /** The write that makes this candidate's vote for itself durable. */
  private long ownVote;

  Elections(CoreState state, IncarnationHandshake starts) {
    this.state = state;
    this.starts = starts;
  }

  /** Starts a pre-vote. */
  void preCampaign() {
    // Voters of higher priority have had their extra time, and may be down: do not wait again.
    state.nextPriority = state.priority();
    if (!state.mayLead() || starts.isOutdated()) {
      state.restartElectionClock();
      return;
    }
    begin();
    state.become(Role.PRE_CANDIDATE, state.term, state.vote, 0);
    granted = granted.with(state.self);
    if (result() == VoteResult.WON) {
      campaign(false);
      return;
    }
    askAll(new Message.PreVote(state.term + 1, state.log.lastIndex(), state.log.lastTerm()), false);
  }

  /**
   * Starts an election in the next term. This node's own vote counts, and is followed by the
   * requests to the others, once it is durable.
   *
   * @param transfer whether the current leader has asked for it, to transfer leadership
   */
  void campaign(boolean transfer) {
    if (!state.mayLead() || starts.isOutdated()) {
      return;
    }
    begin();
    state.become(Role.CANDIDATE, state.term + 1, state.self, 0);
    ownVote = state.writes.issued();
    askAll(
        new Message.RequestVote(state.term, state.log.lastIndex(), state.log.lastTerm(), transfer),
        true);
  }

  /** Whether this node's vote for itself has become durable and is not counted yet. */
  boolean isOwnVoteDue() {
    return state.role == Role.CANDIDATE
        && !granted.contains(state.self)
        && state.writes.persisted() >= ownVote;
  }

  private void begin() {
    granted = NodeIds.none();
    denied = NodeIds.none();
    lost = NodeIds.none();
  }

  private void askAll(Message question, boolean durably) {
    NodeIds voters = state.log.membership().quorum().voters();
    for (int i = 0; i < voters.size(); i++) {
      long voter = voters.at(i);
      if (voter != state.self) {
        if (durably) {
          state.sendDurably(voter, question);
        } else {
          state.send(voter, question);
        }
      }
    }
  }

  private boolean mayVote() {
    return !state.inDoubt && !starts.isOutdated();
  }

  void onPreVote(long from, Message.PreVote ask) {
    if (ask.term() > state.term && state.isLeaderProtected()) {
      return;
    }
    boolean isUpToDate = state.isUpToDate(ask.lastIndex(), ask.lastTerm());
    state.isAsked |= !isUpToDate;
    boolean grant = ask.term() > state.term && mayVote() && isUpToDate;
    state.send(from, new Message.PreVoteReply(grant ? ask.term() : state.term, grant));
  }

  void onRequestVote(long from, Message.RequestVote ask) {
    boolean free = state.vote == from || (state.vote == 0 && state.leader == 0);
    if (free && mayVote() && state.isUpToDate(ask.lastIndex(), ask.lastTerm())) {
      state.become(Role.FOLLOWER, state.term, from, state.leader);
      state.sendDurably(from, new Message.VoteReply(state.term, true));
    } else {
      state.send(from, new Message.VoteReply(state.term, false));
    }
  }

  /** Counts a pre-vote or a vote; returns whether this node has won the election. */
  boolean onReply(long from, boolean grant) {
    if (grant) {
      granted = granted.with(from);
    } else {
      denied = denied.with(from);
    }
    return decide();
  }

  /** A voter does not vote, because it has lost data; returns whether this node has won. */
  boolean onLost(long voter) {
    lost = lost.with(voter);
    return decide();
  }

  private boolean decide() {
    switch (result()) {
      case WON -> {
        if (state.role == Role.CANDIDATE) {
          return true;
        }
        campaign(false);
      }
      case LOST -> state.become(Role.FOLLOWER, state.term, state.vote, 0);
      case PENDING -> {}
    }
    return false;
  }

  private VoteResult result() {
    if (starts.isAlone()) {
      return granted.contains(state.self) ? VoteResult.WON : VoteResult.PENDING;
    }
    return state
        .log
        .membership()
        .quorum()
        .without(lost)
        .vote(
            node ->
                granted.contains(node)
                    ? Ballot.YES
                    : denied.contains(node) ? Ballot.NO : Ballot.MISSING);
  }
}
