package io.quorate.raft.core;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.LogIndex;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A single core under test. The test plays the other nodes, and all effects are recorded. The
 * election timeout is not randomized, and is exactly 1 s.
 */
final class OneCore {
  static final Duration ELECTION = Duration.ofSeconds(1);
  static final Duration HEARTBEAT = Duration.ofMillis(100);

  final RaftCore core;
  private final RecordingEffects effects = new RecordingEffects();
  private long now;

  OneCore(CoreConfig config, Restored restored) {
    core = new RaftCore(config, restored, () -> 0, 0);
  }

  /** Returns the default options, except that a new commit index is sent without delay. */
  static CoreConfig.Builder plain(long self) {
    return CoreConfig.builder(self).commitNoticeDelay(Duration.ZERO);
  }

  /** Creates node 1 of a new group with the given voters. */
  static OneCore of(long... voters) {
    return of(Membership.of(voters));
  }

  static OneCore of(Membership membership) {
    return with(membership, config -> config);
  }

  static OneCore with(Membership membership, UnaryOperator<CoreConfig.Builder> options) {
    return new OneCore(
        options.apply(plain(1)).build(), Restored.beginning(SnapshotMark.beginning(membership)));
  }

  /** Node 1 of three, restored with a log of one batch for each term, from index 1 on. */
  static OneCore withLog(HardState hardState, long... terms) {
    return withLog(config -> config, hardState, 1, false, terms);
  }

  static OneCore withLog(
      UnaryOperator<CoreConfig.Builder> options,
      HardState hardState,
      long boot,
      boolean inDoubt,
      long... terms) {
    SnapshotMark start = SnapshotMark.beginning(Membership.of(1, 2, 3));
    LogIndex log = new LogIndex(0, 0, start);
    for (int i = 0; i < terms.length; i++) {
      log.append(batch(terms[i], i + 1, 1));
    }
    return new OneCore(
        options.apply(plain(1)).build(), new Restored(hardState, log, start, boot, inDoubt));
  }

  /** A batch of {@code count} commands of ten bytes each. */
  static EntryBatch batch(long term, long first, int count) {
    return new EntryBatch(
        term, first, new Payload.Commands(count, ByteBuffer.allocate(10 * count)));
  }

  /**
   * Makes this node the leader of the next term. Its no-op entry is durable, but no follower has
   * acknowledged it.
   */
  OneCore elected() {
    tick(ELECTION);
    long term = core.status().hardState().term() + 1;
    Membership membership = core.status().membership();
    for (long voter : membership.quorum().voters().without(1).toArray()) {
      receive(voter, new Message.PreVoteReply(term, true));
    }
    persistAll();
    for (long voter : membership.quorum().voters().without(1).toArray()) {
      receive(voter, new Message.VoteReply(term, true));
    }
    persistAll();
    clearEffects();
    return this;
  }

  /**
   * Like {@link #elected}, but all followers have acknowledged the no-op entry, so it is committed.
   */
  OneCore ready() {
    elected();
    endTurn();
    for (long other : core.status().membership().members().without(1).toArray()) {
      ack(other, core.status().lastIndex());
    }
    endTurn();
    for (long other : core.status().membership().members().without(1).toArray()) {
      ack(other, core.status().lastIndex());
    }
    clearEffects();
    return this;
  }

  OneCore step(Input input) {
    core.step(input, now, effects);
    return this;
  }

  OneCore receive(long from, Message message) {
    return step(new Input.Receive(from, message));
  }

  OneCore receive(long from, StartMessage message) {
    core.receive(from, message, now, effects);
    return this;
  }

  /** Delivers an acknowledgement from a follower, in the current term and with boot number 1. */
  OneCore ack(long from, long index) {
    return receive(
        from, new Message.AppendAck(term(), index, Math.min(index, status().commitIndex()), 1));
  }

  /** Delivers batches from a leader that has not recorded this node's boot number. */
  OneCore append(
      long from, long term, long previous, long previousTerm, long commit, EntryBatch... batches) {
    return receive(
        from, new Message.Append(term, previous, previousTerm, List.of(batches), commit, 0));
  }

  OneCore propose(int count) {
    return step(new Input.Propose(new Payload.Commands(count, ByteBuffer.allocate(10 * count))));
  }

  OneCore change(MembershipChange... changes) {
    return step(new Input.ChangeMembership(List.of(changes)));
  }

  OneCore read(long read) {
    return step(new Input.Read(read));
  }

  OneCore transfer(long to) {
    return step(new Input.Transfer(to));
  }

  /**
   * Ends one iteration of the event loop, which makes the core send the work that it has batched.
   */
  OneCore endTurn() {
    return step(new Input.EndOfTurn());
  }

  /** Advances the clock and delivers a tick. */
  OneCore tick(Duration passed) {
    now += passed.toNanos();
    return step(new Input.Tick());
  }

  /** Advances the clock without a tick. */
  OneCore advanceClock(Duration passed) {
    now += passed.toNanos();
    return this;
  }

  OneCore persist(long write) {
    return step(new Input.Persisted(write));
  }

  OneCore persistAll() {
    return persist(effects.written());
  }

  /** Returns and clears the recorded effects, in the notation of {@link RecordingEffects}. */
  List<String> takeEffects() {
    return effects.takeEffects();
  }

  /** Discards the recorded effects. */
  OneCore clearEffects() {
    effects.takeEffects();
    return this;
  }

  Status status() {
    return core.status();
  }

  long term() {
    return status().hardState().term();
  }

  Status.Follower follower(long node) {
    return status().followers().stream().filter(each -> each.node() == node).findFirst().get();
  }
}
