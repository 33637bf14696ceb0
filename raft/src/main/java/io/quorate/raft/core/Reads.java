package io.quorate.raft.core;

import io.quorate.raft.quorum.NodeIds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Linearizable reads without a log entry (ReadIndex, thesis §6.4).
 *
 * <p>A leader may have been deposed without noticing, and its state would then miss writes
 * committed by its successor. It therefore records its commit index as the read index, and then
 * sends a round of heartbeats. Acknowledgements from a quorum prove that no later leader existed
 * when the read arrived, so any node may serve the read once it has applied the log up to the read
 * index. A round that was sent before the read arrived proves nothing, and is never used.
 *
 * <p>A read is confirmed only after the leader has committed an entry of its own term, because its
 * commit index may be stale before that. Unconfirmed reads start again when the term or the leader
 * changes.
 *
 * <p>All reads of a turn share one heartbeat round. On a follower they share one request to the
 * leader, which is retried until a response arrives.
 */
final class Reads {
  /** The origin of a read: this node, or a follower. */
  private record Requester(long node, long number) {}

  private record Round(long number, long index, List<Requester> requesters) {}

  /**
   * A follower's request for the read index.
   *
   * @param timeoutNanos how long to wait for a response before resending the request
   */
  private record IndexRequest(long number, long sentAt, long timeoutNanos, List<Long> reads) {}

  /**
   * The position of the boot number in a request id. The lower bits count the requests of one
   * start.
   */
  private static final int BOOT_SHIFT = 40;

  private final CoreState state;
  private final List<Requester> waiting = new ArrayList<>();
  private final Deque<Round> rounds = new ArrayDeque<>();
  private final Deque<IndexRequest> indexRequests = new ArrayDeque<>();

  /**
   * The id of the last request. It includes the boot number, so that a delayed response from before
   * a restart cannot confirm a new read with a stale index.
   */
  private long lastRequestId;

  private int localReads;

  /**
   * Whether a read index was sent to a follower, which then needs the current commit index promptly
   * to serve its reads.
   */
  private boolean repliedToFollower;

  Reads(CoreState state) {
    this.state = state;
    lastRequestId = (state.boot - 1) << BOOT_SHIFT;
  }

  void read(long read) {
    if (read == Input.Read.PROBE.read()) {
      NodeIds others = state.log.membership().members().without(state.self);
      for (int i = 0; i < others.size(); i++) {
        state.send(others.at(i), new Message.ReadIndex(state.term, 0));
      }
    } else if (localReads >= state.config.readsMax()) {
      state.out.readRefused(read, Refusal.TOO_MANY_READS);
    } else {
      localReads++;
      waiting.add(new Requester(state.self, read));
    }
  }

  /** Handles a follower's request. */
  void onRequest(long from, long request) {
    if (waiting.size() < 2L * state.config.readsMax()) {
      waiting.add(new Requester(from, request));
    }
  }

  /** Whether reads wait for a round of heartbeats to be sent. */
  boolean needsRound() {
    return !waiting.isEmpty();
  }

  /** Returns whether any heartbeat round with reads is still waiting for a quorum. */
  boolean hasRounds() {
    return !rounds.isEmpty();
  }

  /** Assigns all waiting reads to the round of heartbeats that is being sent. */
  void begin(long round) {
    rounds.add(new Round(round, state.commitIndex, List.copyOf(waiting)));
    waiting.clear();
  }

  /** Confirms all waiting reads without a heartbeat round. The caller must hold a valid lease. */
  void confirmAll() {
    for (Requester requester : waiting) {
      confirm(requester, state.commitIndex);
    }
    waiting.clear();
  }

  /** Confirms the reads of all rounds up to the given one, which a quorum has acknowledged. */
  void confirmed(long round) {
    while (!rounds.isEmpty() && rounds.peek().number <= round) {
      Round done = rounds.remove();
      for (Requester requester : done.requesters) {
        confirm(requester, done.index);
      }
    }
  }

  private void confirm(Requester requester, long index) {
    if (requester.node == state.self) {
      localReads--;
      state.out.readReady(requester.number, index);
    } else {
      repliedToFollower = true;
      state.send(requester.node, new Message.ReadIndexReply(state.term, requester.number, index));
    }
  }

  /** Returns whether a read index was sent to a follower since the last call. */
  boolean takeRepliedToFollower() {
    boolean any = repliedToFollower;
    repliedToFollower = false;
    return any;
  }

  /**
   * Restarts this node's reads, because the term or the role has changed. Followers will ask the
   * new leader.
   */
  void startOver() {
    List<Requester> again = new ArrayList<>();
    for (Round round : rounds) {
      again.addAll(round.requesters);
    }
    for (IndexRequest pending : indexRequests) {
      pending.reads.forEach(read -> again.add(new Requester(state.self, read)));
    }
    again.addAll(waiting);
    rounds.clear();
    indexRequests.clear();
    waiting.clear();
    again.stream().filter(requester -> requester.node == state.self).forEach(waiting::add);
  }

  /**
   * Requests the read index from the leader, and resends overdue requests with exponential backoff.
   * A resent request keeps its id, so that on a high-latency link the response to the first attempt
   * still counts.
   */
  void request() {
    if (state.leader == 0) {
      return;
    }
    IndexRequest first = indexRequests.peek();
    while (first != null && state.now - first.sentAt >= first.timeoutNanos) {
      indexRequests.remove();
      long timeoutNanos = Math.min(2 * first.timeoutNanos, state.electionNanos());
      send(new IndexRequest(first.number, state.now, timeoutNanos, first.reads));
      first = indexRequests.peek();
    }
    if (!waiting.isEmpty()) {
      List<Long> reads = waiting.stream().map(Requester::number).toList();
      waiting.clear();
      long timeoutNanos = state.config.heartbeatInterval().toNanos();
      send(new IndexRequest(++lastRequestId, state.now, timeoutNanos, reads));
    }
  }

  private void send(IndexRequest pending) {
    indexRequests.add(pending);
    state.send(state.leader, new Message.ReadIndex(state.term, pending.number));
  }

  void onReply(Message.ReadIndexReply reply) {
    for (IndexRequest pending : indexRequests) {
      if (pending.number == reply.request()) {
        indexRequests.remove(pending);
        localReads -= pending.reads.size();
        pending.reads.forEach(read -> state.out.readReady(read, reply.index()));
        return;
      }
    }
  }

  /** Refuses all reads of this node, because it has stopped taking part. */
  void refuseAll(Refusal why) {
    startOver();
    waiting.forEach(requester -> state.out.readRefused(requester.number, why));
    waiting.clear();
    localReads = 0;
  }
}
