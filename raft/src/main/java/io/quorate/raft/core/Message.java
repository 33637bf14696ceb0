package io.quorate.raft.core;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import java.util.List;

/**
 * A message between the nodes of a group. Lost, duplicated and reordered messages delay progress
 * but never affect safety.
 *
 * <p>Heartbeats and their responses carry no information about logs, so a heartbeat response never
 * counts as an acknowledgement of entries.
 */
public sealed interface Message {

  /** Returns the sender's term or, for a pre-vote, the term in which the sender would campaign. */
  long term();

  /**
   * A pre-vote request, which asks whether the receiver would vote for the sender in this term. It
   * does not raise the receiver's term.
   *
   * @param lastIndex the index of the last entry in the candidate's log
   * @param lastTerm the term of that entry
   */
  record PreVote(long term, long lastIndex, long lastTerm) implements Message {}

  /**
   * The response to a {@link PreVote}.
   *
   * @param term the requested term if the pre-vote is granted, otherwise the voter's own term
   */
  record PreVoteReply(long term, boolean granted) implements Message {}

  /**
   * A candidate's request for a vote in this term.
   *
   * @param lastIndex the index of the last entry in the candidate's log
   * @param lastTerm the term of that entry
   * @param transfer whether the election is part of a leadership transfer, in which case voters do
   *     not deny the vote merely because the current leader is alive
   */
  record RequestVote(long term, long lastIndex, long lastTerm, boolean transfer)
      implements Message {}

  /** The response to a {@link RequestVote}. */
  record VoteReply(long term, boolean granted) implements Message {}

  /**
   * The leader's AppendEntries request, which carries zero or more entries and the commit index.
   *
   * @param previousIndex the index of the entry before the first batch, or before the next entry if
   *     there is no batch
   * @param previousTerm the term of that entry
   * @param batches consecutive batches, starting at {@code previousIndex + 1}
   * @param commitIndex the leader's commit index
   * @param boot the follower's {@link Restored#boot boot number}, as known to the leader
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

    /**
     * Returns the follower's last matching index once it has accepted all batches of this message.
     */
    public long lastIndex() {
      return batches.isEmpty() ? previousIndex : batches.getLast().lastIndex();
    }
  }

  /**
   * A follower's acknowledgement that its log matches the leader's, and is durable, up to an entry.
   *
   * @param matchIndex the index of that entry
   * @param commitIndex the follower's commit index
   * @param boot the follower's boot number
   */
  record AppendAck(long term, long matchIndex, long commitIndex, long boot) implements Message {}

  /**
   * A follower's rejection of an {@link Append}, sent when its log does not contain the preceding
   * entry.
   *
   * @param previousIndex the {@code previousIndex} of the {@link Append}; 0 if the follower is only
   *     reporting a restart and the end of its log
   * @param hintIndex a hint where to continue: the follower's last entry at or before {@code
   *     previousIndex} whose term is not greater than the leader's term at that index
   * @param hintTerm the term of that entry
   * @param boot the follower's boot number
   */
  record AppendReject(long term, long previousIndex, long hintIndex, long hintTerm, long boot)
      implements Message {}

  /**
   * A heartbeat, by which the sender asserts its leadership of this term.
   *
   * @param round a number that increases with each heartbeat of a term
   * @param priority the highest priority among the other active voters, one of which would lead
   *     next
   */
  record Heartbeat(long term, long round, int priority) implements Message {}

  /**
   * The response to a {@link Heartbeat}, which echoes its round.
   *
   * @param priority the follower's priority; {@link Integer#MIN_VALUE} while its disk is full
   */
  record HeartbeatAck(long term, long round, int priority) implements Message {}

  /** The response to a leader of an older term, which reports that a higher term has begun. */
  record TermIsOver(long term) implements Message {}

  /**
   * A request to install a complete snapshot, which the follower's runtime has already stored.
   *
   * @param mark the last entry that the snapshot covers
   * @param boot as in {@link Append}
   */
  record InstallSnapshot(long term, SnapshotMark mark, long boot) implements Message {
    public InstallSnapshot {
      requireNonNull(mark, "mark");
    }
  }

  /**
   * The leader's request that the receiver start an election immediately, in order to transfer
   * leadership to it.
   */
  record TimeoutNow(long term) implements Message {}

  /**
   * A follower's request for the read index, which is the index that it must have applied before it
   * serves a read.
   *
   * @param request the follower's id for this request; 0 if it is only probing for a leader
   */
  record ReadIndex(long term, long request) implements Message {}

  /** The response to a {@link ReadIndex}. */
  record ReadIndexReply(long term, long request, long index) implements Message {}
}
