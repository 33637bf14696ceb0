package io.quorate.raft.internal.replica;

import io.quorate.raft.RaftException;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The proposals that wait for their batch to be committed. The outcome of a proposal is known only
 * once an entry is committed at its index, however long that takes: neither the loss of leadership
 * nor a truncation of this node's log decides it. Once an entry of a later term is committed, no
 * entry of an earlier term can be committed after it, since the terms in a log never decrease.
 */
final class Pending {
  private record Batch(long term, long firstIndex, List<Proposal> proposals) {}

  /** Ordered by term, and by index within a term. */
  private final Deque<Batch> batches = new ArrayDeque<>();

  void add(EntryBatch batch, List<Proposal> proposals) {
    batches.add(new Batch(batch.term(), batch.firstIndex(), proposals));
  }

  /**
   * Removes and returns the proposals of a committed batch, and fails those that can no longer be
   * committed.
   */
  @Nullable List<Proposal> take(EntryBatch committed) {
    for (Batch first = batches.peek(); first != null; first = batches.peek()) {
      boolean earlier =
          first.term < committed.term()
              || (first.term == committed.term() && first.firstIndex < committed.firstIndex());
      if (earlier) {
        long index = first.firstIndex;
        fail(batches.remove(), proposal -> new RaftException.Superseded(index));
      } else if (first.term == committed.term() && first.firstIndex == committed.firstIndex()) {
        return batches.remove().proposals;
      } else {
        return null;
      }
    }
    return null;
  }

  /**
   * Fails the proposals that an installed snapshot may cover, because this node cannot determine
   * their outcome.
   */
  void skip(SnapshotMark mark) {
    while (!batches.isEmpty() && batches.peek().term <= mark.term()) {
      Batch first = batches.peek();
      if (first.term == mark.term() && first.firstIndex > mark.index()) {
        return;
      }
      fail(
          batches.remove(),
          proposal ->
              new RaftException.Unknown(
                  "this node fell behind and restored a snapshot up to entry " + mark.index(),
                  null));
    }
  }

  void failAll(Function<Proposal, RaftException> why) {
    while (!batches.isEmpty()) {
      fail(batches.remove(), why);
    }
  }

  private static void fail(Batch batch, Function<Proposal, RaftException> why) {
    for (Proposal proposal : batch.proposals) {
      proposal.result().completeExceptionally(why.apply(proposal));
    }
  }
}
