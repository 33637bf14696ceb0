package io.quorate.raft.core;

import io.quorate.raft.quorum.Ballots.Ballot;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.quorum.VoteResult;

/**
 * Leader election: requests, grants and counts votes (paper §5.2).
 *
 * <p>A node first runs a pre-vote (thesis §9.6), so that a node that cannot win does not raise the
 * term of the others. A node that is in contact with a leader ignores candidates (thesis §4.2.3).
 */
final class Elections {
  private final CoreState state;
  private final StartHandshake handshake;

  /**
   * The voters that have granted their vote in the current election, and those that have denied it.
   */
  private NodeIds granted = NodeIds.none();

  private NodeIds denied = NodeIds.none();

  /** The voters that have lost data, and so do not vote in this election. */
  private NodeIds lost = NodeIds.none();

  /** The write that makes this candidate's vote for itself durable. */
  private long ownVoteWrite;

  /** See {@link RaftCore#rivals}. */
  boolean hasRivals;

  Elections(CoreState state, StartHandshake handshake) {
    this.state = state;
    this.handshake = handshake;
    if (handshake.isForcedRecovery() && state.log.membership().members().size() > 1) {
      state.electionDeadline += 2 * state.electionNanos(); // Time to hear from a rival.
    }
  }

  /** Starts a pre-vote. */
  void preCampaign() {
    // Voters of higher priority have had their extra time, and may be down: do not wait again.
    state.nextPriority = state.priority();
    if (!state.mayLead() || handshake.isOutdated()) {
      state.resetElectionTimer();
      return;
    }
    resetVotes();
    state.become(Role.PRE_CANDIDATE, state.term, state.vote, 0);
    granted = granted.with(state.self);
    if (result() == VoteResult.WON) {
      campaign(false);
      return;
    }
    sendToVoters(
        new Message.PreVote(state.term + 1, state.log.lastIndex(), state.log.lastTerm()), false);
  }

  /**
   * Starts an election in the next term.
   *
   * <p>The vote for itself is counted, and the vote requests are sent, only once the new term and
   * vote are durable. Otherwise this node could win, crash, and then vote for another candidate in
   * the same term.
   *
   * @param transfer whether the current leader requested the election to transfer leadership
   */
  void campaign(boolean transfer) {
    if (!state.mayLead() || handshake.isOutdated()) {
      return;
    }
    resetVotes();
    state.become(Role.CANDIDATE, state.term + 1, state.self, 0);
    ownVoteWrite = state.writes.issued();
    sendToVoters(
        new Message.RequestVote(state.term, state.log.lastIndex(), state.log.lastTerm(), transfer),
        true);
  }

  /** Whether this node's vote for itself has become durable and is not counted yet. */
  boolean isOwnVoteDue() {
    return state.role == Role.CANDIDATE
        && !granted.contains(state.self)
        && state.writes.persisted() >= ownVoteWrite;
  }

  private void resetVotes() {
    granted = NodeIds.none();
    denied = NodeIds.none();
    lost = NodeIds.none();
  }

  private void sendToVoters(Message request, boolean durably) {
    NodeIds voters = state.log.membership().quorum().voters();
    for (int i = 0; i < voters.size(); i++) {
      long voter = voters.at(i);
      if (voter != state.self) {
        if (durably) {
          state.sendDurably(voter, request);
        } else {
          state.send(voter, request);
        }
      }
    }
  }

  /**
   * Returns whether this node's log can be trusted for the election restriction. A node that may
   * have lost acknowledged entries must abstain, or it could elect a candidate that lacks a
   * committed entry.
   */
  private boolean mayVote() {
    return !state.inDoubt && !handshake.isOutdated();
  }

  void onPreVote(long from, Message.PreVote request) {
    if (request.term() > state.term && state.isLeaderProtected()) {
      return;
    }
    boolean isUpToDate = state.isUpToDate(request.lastIndex(), request.lastTerm());
    state.isAskedByStaleCandidate |= !isUpToDate;
    boolean grant = request.term() > state.term && mayVote() && isUpToDate;
    state.send(from, new Message.PreVoteReply(grant ? request.term() : state.term, grant));
  }

  /**
   * Grants the vote if this node has not voted for another candidate in this term and the
   * candidate's log is up to date (paper §5.2, §5.4.1). The grant is sent only once the vote is
   * durable: a node that forgot its vote in a crash could vote again, and elect a second leader in
   * the same term.
   */
  void onRequestVote(long from, Message.RequestVote request) {
    boolean free = state.vote == from || (state.vote == 0 && state.leader == 0);
    if (free && mayVote() && state.isUpToDate(request.lastIndex(), request.lastTerm())) {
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

  /** Records that a voter abstains because it has lost data; returns whether this node has won. */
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
    if (handshake.isForcedRecovery()) {
      return granted.contains(state.self) && !hasRivals ? VoteResult.WON : VoteResult.PENDING;
    }
    return state
        .log
        .membership()
        .quorum()
        .without(lost)
        .vote(node ->
            granted.contains(node)
                ? Ballot.YES
                : denied.contains(node) ? Ballot.NO : Ballot.MISSING);
  }
}
