package io.quorate.raft.core;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import java.util.List;

/**
 * The messages between the nodes of a group. Lost, repeated and reordered messages cost time, never
 * safety.
 *
 * <p>A heartbeat and its answer say nothing about logs, so a heartbeat's answer never counts as an
 * acknowledgement of entries.
 */
public sealed interface Message {

  /** The sender's term; of a pre-vote, the term it would campaign in. */
  long term();

  /**
   * A pre-vote request: would the receiver vote for the sender in this term? Does not raise the
   * receiver's term.
   *
   * @param lastIndex the last entry of the candidate's log
   * @param lastTerm its term
   */
  record PreVote(long term, long lastIndex, long lastTerm) implements Message {}

  /**
   * The answer to a {@link PreVote}.
   *
   * @param term the requested term if granted, else the voter's own
   */
  record PreVoteReply(long term, boolean granted) implements Message {}

  /**
   * A candidate's request for a vote in this term.
   *
   * @param lastIndex the last entry of the candidate's log
   * @param lastTerm its term
   * @param transfer whether the leader asked for this election to transfer leadership: then the
   *     vote is not denied although that leader is alive
   */
  record RequestVote(long term, long lastIndex, long lastTerm, boolean transfer)
      implements Message {}

  /** The answer to a {@link RequestVote}. */
  record VoteReply(long term, boolean granted) implements Message {}

  /**
   * The leader's AppendEntries: entries, or none, and the commit index.
   *
   * @param previousIndex the entry before the first batch, or before the next entry if there is no
   *     batch
   * @param previousTerm its term
   * @param batches consecutive, from {@code previousIndex + 1}
   * @param commitIndex the leader's commit index
   * @param boot the follower's boot that the leader knows; see {@link Restored#boot}
   */
  record Append(
      long term,
      long previousIndex,
      long previousTerm,
      List<EntryBatch> batches,
      long commitIndex,
      long boot)
      implements Message {
    public Append {
      batches = List.copyOf(batches);
    }

    /** The follower's last matching entry after it has accepted all of them. */
    public long lastIndex() {
      return batches.isEmpty() ? previousIndex : batches.getLast().lastIndex();
    }
  }

  /**
   * The follower's log matches the leader's up to an entry, and is durable up to there.
   *
   * @param matchIndex that entry
   * @param commitIndex the follower's commit index
   * @param boot the follower's
   */
  record AppendAck(long term, long matchIndex, long commitIndex, long boot) implements Message {}

  /**
   * The follower's log has no entry that matches the previous one of an {@link Append}.
   *
   * @param previousIndex the one of the {@link Append}; 0 if the node only reports that it was
   *     restarted, and where its log ends
   * @param hintIndex the follower's last entry at or before it whose term is not above the leader's
   *     there: a hint where to continue
   * @param hintTerm its term
   * @param boot the follower's
   */
  record AppendReject(long term, long previousIndex, long hintIndex, long hintTerm, long boot)
      implements Message {}

  /**
   * A heartbeat: the sender leads this term.
   *
   * @param round increases with each heartbeat of a term
   * @param priority the highest priority among the other active voters, one of which would lead
   *     next
   */
  record Heartbeat(long term, long round, int priority) implements Message {}

  /**
   * The answer to a {@link Heartbeat}, with its round.
   *
   * @param priority the follower's; {@link Integer#MIN_VALUE} while its disk is full
   */
  record HeartbeatAck(long term, long round, int priority) implements Message {}

  /** The answer to a leader of an older term: a higher term has begun. */
  record TermIsOver(long term) implements Message {}

  /**
   * A whole snapshot, already stored by the follower's runtime.
   *
   * @param mark the last entry that it covers
   * @param boot as in {@link Append}
   */
  record InstallSnapshot(long term, SnapshotMark mark, long boot) implements Message {
    public InstallSnapshot {
      requireNonNull(mark, "mark");
    }
  }

  /** Tells the receiver to campaign at once: the leader transfers leadership to it. */
  record TimeoutNow(long term) implements Message {}

  /**
   * A follower's request for the read index: the index up to which it must have applied the log
   * before it serves a read.
   *
   * @param request the follower's number of this request; 0 where it only asks whether there is a
   *     leader
   */
  record ReadIndex(long term, long request) implements Message {}

  /** The answer to a {@link ReadIndex}. */
  record ReadIndexReply(long term, long request, long index) implements Message {}
}
