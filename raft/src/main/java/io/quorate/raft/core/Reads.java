package io.quorate.raft.core;

import io.quorate.raft.quorum.NodeIds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Linearizable reads without a log entry (ReadIndex, thesis §6.4): a leader notes its commit index
 * and then sends a round of heartbeats. Once a quorum has answered, it was still the leader, and a
 * node may serve the read as soon as it has applied the log up to the noted index. All reads of a
 * turn share a round. A follower requests the index from its leader; all its reads of a turn share
 * a request, which is repeated if no answer comes.
 *
 * <p>A read is answered only in the term in which it was confirmed, and only once an entry of that
 * term is committed: before that, the leader's commit index may be behind.
 */
final class Reads {
  /** The origin of a read: this node, or a follower. */
  private record Asker(long node, long number) {}

  private record Round(long number, long index, List<Asker> askers) {}

  /**
   * A follower's request for the read index.
   *
   * @param patience how long an answer may take before it is sent again
   */
  private record Question(long number, long sentAt, long patience, List<Long> reads) {}

  /** More requests than a node sends between two restarts. */
  private static final int START_SHIFT = 40;

  private final CoreState state;
  private final List<Asker> waiting = new ArrayList<>();
  private final Deque<Round> rounds = new ArrayDeque<>();
  private final Deque<Question> questions = new ArrayDeque<>();

  /**
   * Includes the boot, so that an answer to a request from before a restart is not taken for a new
   * one.
   */
  private long lastQuestion;

  private int own;

  /**
   * Whether a follower was answered: it needs the current commit index soon, to serve its reads.
   */
  private boolean othersAnswered;

  Reads(CoreState state) {
    this.state = state;
    lastQuestion = (state.boot - 1) << START_SHIFT;
  }

  void read(long read) {
    if (read == Input.Read.PROBE.read()) {
      NodeIds others = state.log.membership().members().without(state.self);
      for (int i = 0; i < others.size(); i++) {
        state.send(others.at(i), new Message.ReadIndex(state.term, 0));
      }
    } else if (own >= state.config.readsMax()) {
      state.out.readRefused(read, Refusal.TOO_MANY_READS);
    } else {
      own++;
      waiting.add(new Asker(state.self, read));
    }
  }

  /** Handles a follower's request. */
  void asked(long from, long request) {
    if (waiting.size() < 2L * state.config.readsMax()) {
      waiting.add(new Asker(from, request));
    }
  }

  /** Whether reads wait for a round of heartbeats to be sent. */
  boolean needsRound() {
    return !waiting.isEmpty();
  }

  /** Whether reads wait for answers to a round. */
  boolean hasRounds() {
    return !rounds.isEmpty();
  }

  /** Assigns all waiting reads to the round of heartbeats that is being sent. */
  void begin(long round) {
    rounds.add(new Round(round, state.commitIndex, List.copyOf(waiting)));
    waiting.clear();
  }

  /** Answers all waiting reads, without a round: this node is known to be the leader. */
  void answerAll() {
    for (Asker asker : waiting) {
      answer(asker, state.commitIndex);
    }
    waiting.clear();
  }

  /** A quorum has answered all rounds up to this one. */
  void confirmed(long round) {
    while (!rounds.isEmpty() && rounds.peek().number <= round) {
      Round done = rounds.remove();
      for (Asker asker : done.askers) {
        answer(asker, done.index);
      }
    }
  }

  private void answer(Asker asker, long index) {
    if (asker.node == state.self) {
      own--;
      state.out.readReady(asker.number, index);
    } else {
      othersAnswered = true;
      state.send(asker.node, new Message.ReadIndexReply(state.term, asker.number, index));
    }
  }

  /** Whether a follower was answered since the last call. */
  boolean takeOthersAnswered() {
    boolean any = othersAnswered;
    othersAnswered = false;
    return any;
  }

  /**
   * Restarts this node's reads, because the term or the role has changed. Followers will ask the
   * new leader.
   */
  void startOver() {
    List<Asker> again = new ArrayList<>();
    for (Round round : rounds) {
      again.addAll(round.askers);
    }
    for (Question question : questions) {
      question.reads.forEach(read -> again.add(new Asker(state.self, read)));
    }
    again.addAll(waiting);
    rounds.clear();
    questions.clear();
    waiting.clear();
    again.stream().filter(asker -> asker.node == state.self).forEach(waiting::add);
  }

  /**
   * Requests the read index from the leader. A question that is asked again keeps its number: the
   * leader may be so far away that the answer to the first one is still on its way.
   */
  void ask() {
    if (state.leader == 0) {
      return;
    }
    Question first = questions.peek();
    while (first != null && state.now - first.sentAt >= first.patience) {
      questions.remove();
      long patience = Math.min(2 * first.patience, state.electionNanos());
      send(new Question(first.number, state.now, patience, first.reads));
      first = questions.peek();
    }
    if (!waiting.isEmpty()) {
      List<Long> reads = waiting.stream().map(Asker::number).toList();
      waiting.clear();
      long patience = state.config.heartbeatInterval().toNanos();
      send(new Question(++lastQuestion, state.now, patience, reads));
    }
  }

  private void send(Question question) {
    questions.add(question);
    state.send(state.leader, new Message.ReadIndex(state.term, question.number));
  }

  void onReply(Message.ReadIndexReply reply) {
    for (Question question : questions) {
      if (question.number == reply.request()) {
        questions.remove(question);
        own -= question.reads.size();
        question.reads.forEach(read -> state.out.readReady(read, reply.index()));
        return;
      }
    }
  }

  /** Refuses all reads of this node, because it has stopped taking part. */
  void refuseAll(Refusal why) {
    startOver();
    waiting.forEach(asker -> state.out.readRefused(asker.number, why));
    waiting.clear();
    own = 0;
  }
}
