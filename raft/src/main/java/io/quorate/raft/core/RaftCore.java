package io.quorate.raft.core;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.membership.Membership;
import io.quorate.raft.progress.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The consensus core of one node: a deterministic state machine without threads or I/O. Its {@link
 * Input inputs} are messages, requests, completed writes and time; its {@link Effects} are writes,
 * messages and notifications.
 *
 * <pre>{@code
 * RaftCore core = new RaftCore(config, store.restored(), random, ticker.nanos());
 * for (;;) {
 *   for (Input input : inputsOfThisTurn()) {
 *     core.step(input, ticker.nanos(), effects);
 *   }
 *   core.step(new Input.EndOfTurn(), ticker.nanos(), effects);
 * }
 * }</pre>
 *
 * <p><b>Determinism.</b> The same inputs, times and random numbers give the same effects.
 *
 * <p><b>Time</b> is any monotonic count of nanoseconds; only differences matter. A time before the
 * last one counts as no progress.
 *
 * <p><b>Threads.</b> Not thread-safe: use it from one thread at a time.
 *
 * <p><b>Errors.</b> No message from another node causes an exception, except {@link
 * InvariantViolatedException}: then the node must stop.
 */
public final class RaftCore {
  private final CoreState state;
  private final Elections elections;
  private final Follower follower;
  private final Reads reads;
  private final IncarnationHandshake starts;
  private final HandshakeGate gate;
  private @Nullable Leader leader;

  /**
   * Creates the core of a node, which starts as a follower.
   *
   * @param restored the state that was read from disk
   * @param random the source of randomized election timeouts; need not be cryptographically secure
   * @param nowNanos the current time
   */
  public RaftCore(CoreConfig config, Restored restored, RandomGenerator random, long nowNanos) {
    requireNonNull(config, "config");
    requireNonNull(restored, "restored");
    requireNonNull(random, "random");
    state = new CoreState(config, restored, random, nowNanos);
    starts = new IncarnationHandshake(state, restored.starts());
    gate = new HandshakeGate(starts);
    elections = new Elections(state, starts);
    follower = new Follower(state, starts);
    reads = new Reads(state);
  }

  /**
   * Processes one input.
   *
   * @param nowNanos the current time
   * @param out receives the effects before this method returns
   * @throws InvariantViolatedException if an invariant is violated, after which the core must not
   *     be used
   */
  public void step(Input input, long nowNanos, Effects out) {
    begin(nowNanos, out);
    if (state.failed) {
      refuse(input);
      return;
    }
    starts.tellAll();
    switch (input) {
      case Input.Tick tick -> tick();
      case Input.EndOfTurn end -> endOfTurn();
      case Input.Propose propose -> {
        if (leader != null) {
          leader.propose(propose.commands());
        } else {
          out.refused(Refusal.NOT_LEADER);
        }
      }
      case Input.Receive receive -> receive(receive.from(), receive.message());
      case Input.Persisted persisted -> persisted(persisted.write());
      case Input.StorageFailed failure -> fail();
      case Input.Read read -> reads.read(read.read());
      case Input.Transfer transfer -> {
        if (leader != null) {
          leader.transfer(transfer.to());
        } else {
          out.refused(Refusal.NOT_LEADER);
        }
      }
      case Input.ChangeMembership change -> {
        if (leader != null) {
          leader.change(change);
        } else {
          out.refused(Refusal.NOT_LEADER);
        }
      }
      case Input.SnapshotTaken taken -> Compaction.snapshotTaken(state, leader, taken.mark());
      case Input.SnapshotSent sent -> {
        if (leader != null) {
          leader.onSnapshotSent(sent.to(), sent.delivered());
        }
      }
      case Input.Unreachable unreachable -> {
        if (leader != null) {
          leader.onUnreachable(unreachable.node());
        }
      }
      case Input.Campaign campaign -> {
        if (leader == null) {
          elections.preCampaign();
        }
      }
    }
    end();
  }

  private void begin(long nowNanos, Effects out) {
    state.out = gate.to(out);
    if (nowNanos - state.now > 0) {
      state.now = nowNanos;
    }
  }

  private void end() {
    starts.endLoss();
    follower.endDoubt();
    state.advanceApply();
    state.tellRole();
  }

  /**
   * Processes a message of the start handshake, like {@link #step}. These messages are valid
   * regardless of their term.
   *
   * @param from the sender, as identified by the transport
   */
  public void receive(long from, StartMessage message, long nowNanos, Effects out) {
    begin(nowNanos, out);
    if (state.failed) {
      return;
    }
    switch (message) {
      case StartMessage.Started started -> {
        if (leader != null && leader.isOutdatedBy(from, started)) {
          follow(started.term(), 0);
        }
        starts.onStarted(from, started, leader != null, leader != null && leader.isReady());
        if (leader != null) {
          leader.onStarted(from, started);
        } else if (started.lost() && started.since() == 0) {
          onLost(from, started.term());
        }
      }
      case StartMessage.StartKnown answer -> {
        starts.onStartKnown(from, answer);
        if (leader != null && starts.isLost()) {
          follow(state.term, 0);
        }
      }
    }
    end();
  }

  /** A voter cannot vote for this candidate, because it has lost data. */
  private void onLost(long voter, long term) {
    boolean isCandidate = state.role == Role.CANDIDATE || state.role == Role.PRE_CANDIDATE;
    if (!isCandidate || !state.log.membership().quorum().voters().contains(voter)) {
      return;
    }
    if (term > state.term) {
      follow(term, 0);
    } else if ((term == state.term || state.role == Role.PRE_CANDIDATE)
        && elections.onLost(voter)) {
      lead();
    }
  }

  private void refuse(Input input) {
    switch (input) {
      case Input.Propose propose -> state.out.refused(Refusal.STORAGE_FAILED);
      case Input.Transfer transfer -> state.out.refused(Refusal.STORAGE_FAILED);
      case Input.ChangeMembership change -> state.out.refused(Refusal.STORAGE_FAILED);
      case Input.Read read -> state.out.readRefused(read.read(), Refusal.STORAGE_FAILED);
      default -> {}
    }
  }

  private void tick() {
    if (leader != null) {
      if (!leader.tick()) {
        follow(state.term, 0);
      }
    } else if (state.isElectionDue()) {
      elections.preCampaign();
    }
  }

  private void endOfTurn() {
    if (leader == null) {
      reads.ask();
    } else if (!leader.endOfTurn()) {
      follow(state.term, 0);
    }
  }

  private void persisted(long write) {
    state.writes.persisted(write, state.out);
    starts.persisted();
    follower.persisted();
    if (elections.isOwnVoteDue() && elections.onReply(state.self, true)) {
      lead();
    }
    if (leader != null) {
      leader.advanceCommit();
    }
  }

  private void fail() {
    state.failed = true;
    follow(state.term, 0);
    reads.refuseAll(Refusal.STORAGE_FAILED);
    state.tellRole();
  }

  private void follow(long term, long leaderId) {
    boolean changes = leader != null || term != state.term || leaderId != state.leader;
    leader = null;
    state.become(Role.FOLLOWER, term, term > state.term ? 0 : state.vote, leaderId);
    if (changes) {
      reads.startOver();
    }
  }

  private void lead() {
    state.become(Role.LEADER, state.term, state.vote, state.self);
    state.heardNanos = state.now;
    reads.startOver();
    leader = new Leader(state, reads, starts);
  }

  private void receive(long from, Message message) {
    if (message.term() > state.term) {
      if (!meet(from, message)) {
        return;
      }
    } else if (message.term() < state.term) {
      answerThePast(from, message);
      return;
    }
    switch (message) {
      case Message.PreVote ask -> elections.onPreVote(from, ask);
      case Message.RequestVote ask -> elections.onRequestVote(from, ask);
      case Message.PreVoteReply reply -> {
        // A grant for the current term answers an earlier pre-vote.
        if (state.role == Role.PRE_CANDIDATE
            && (!reply.granted() || reply.term() == state.term + 1)) {
          elections.onReply(from, reply.granted());
        }
      }
      case Message.VoteReply reply -> {
        if (state.role == Role.CANDIDATE && elections.onReply(from, reply.granted())) {
          lead();
        }
      }
      case Message.Append append -> {
        hear(from);
        follower.onAppend(from, append);
      }
      case Message.InstallSnapshot install -> {
        hear(from);
        follower.onInstallSnapshot(from, install);
      }
      case Message.Heartbeat heartbeat -> {
        state.nextPriority = heartbeat.priority();
        hear(from);
        state.send(from, new Message.HeartbeatAck(state.term, heartbeat.round(), state.priority()));
        follower.tellOfStart(from);
        starts.tellOfLoss(from, heartbeat.round());
      }
      case Message.TimeoutNow now -> {
        if (from == state.leader && leader == null) {
          elections.campaign(true);
        }
      }
      case Message.ReadIndexReply reply -> {
        if (leader == null) {
          reads.onReply(reply);
        }
      }
      case Message.TermIsOver over -> {}
      case Message.AppendAck ack -> forLeader(from, ack);
      case Message.AppendReject reject -> forLeader(from, reject);
      case Message.HeartbeatAck ack -> forLeader(from, ack);
      case Message.ReadIndex ask -> forLeader(from, ask);
    }
  }

  /** Handles the messages that only a leader needs. */
  private void forLeader(long from, Message message) {
    if (leader == null) {
      return;
    }
    switch (message) {
      case Message.AppendAck ack -> leader.onAck(from, ack);
      case Message.AppendReject reject -> leader.onReject(from, reject);
      case Message.HeartbeatAck ack -> leader.onHeartbeatAck(from, ack);
      case Message.ReadIndex ask -> reads.asked(from, ask.request());
      default -> throw new IllegalArgumentException("message: " + message);
    }
  }

  /** Notes a message from the leader of this term. */
  private void hear(long from) {
    Invariant.require(leader == null, "two leaders in one term", from, state.self);
    if (state.role != Role.FOLLOWER || state.leader != from) {
      Invariant.require(
          state.leader == 0 || state.leader == from, "two leaders in one term", from, state.leader);
      follow(state.term, from);
    }
    state.heard();
  }

  /** Handles the higher term of a message; returns whether the message itself is to be handled. */
  private boolean meet(long from, Message message) {
    switch (message) {
      case Message.PreVote ask -> {
        return true;
      }
      case Message.PreVoteReply reply -> {
        if (!reply.granted()) {
          follow(reply.term(), 0);
        }
        return reply.granted() && reply.term() == state.term + 1;
      }
      case Message.RequestVote ask -> {
        if (!ask.transfer() && state.isLeaderProtected()) {
          return false;
        }
        follow(ask.term(), 0);
        return true;
      }
      case Message.Append append -> follow(append.term(), from);
      case Message.Heartbeat heartbeat -> follow(heartbeat.term(), from);
      case Message.InstallSnapshot install -> follow(install.term(), from);
      default -> follow(message.term(), 0);
    }
    return true;
  }

  /** Answers a leader or candidate of an older term with the current term. */
  private void answerThePast(long from, Message message) {
    switch (message) {
      case Message.PreVote ask -> state.send(from, new Message.PreVoteReply(state.term, false));
      case Message.RequestVote ask -> state.send(from, new Message.VoteReply(state.term, false));
      case Message.Append append -> state.send(from, new Message.TermIsOver(state.term));
      case Message.Heartbeat heartbeat -> state.send(from, new Message.TermIsOver(state.term));
      case Message.InstallSnapshot install -> state.send(from, new Message.TermIsOver(state.term));
      // The question of a node that hears no leader, and may not campaign to learn the term.
      case Message.ReadIndex ask when ask.request() == 0 ->
          state.send(from, new Message.TermIsOver(state.term));
      default -> {}
    }
  }

  /**
   * Compacts the log up to {@code index}, as far as a snapshot covers it, including entries that
   * would otherwise be retained for followers.
   */
  public void compact(long index, long nowNanos, Effects out) {
    begin(nowNanos, out);
    Compaction.upTo(state, leader, index);
  }

  /**
   * Advances the commit index to an entry that was applied before a restart, if the log contains
   * it.
   */
  public void wasApplied(long index, long term, long nowNanos, Effects out) {
    begin(nowNanos, out);
    if (index > state.commitIndex && state.log.matches(index, term)) {
      state.commitTo(index);
      end();
    }
  }

  /**
   * Sets whether the disk has space for new commands. A node whose disk is full leaves leadership
   * to other nodes.
   */
  public void room(boolean hasRoom) {
    state.hasRoom = hasRoom;
  }

  /**
   * Sets the condition of the state machine.
   *
   * @param isBehind whether this node should lead only if no other can
   * @param isStuck whether, as the leader, it should hand over to a voter that is not behind
   */
  public void machine(boolean isBehind, boolean isStuck) {
    state.isMachineBehind = isBehind;
    state.isMachineStuck = isStuck;
  }

  /**
   * Returns how long the oldest pending write has been waiting to become durable, in nanoseconds.
   */
  public long diskWaitNanos() {
    return state.now - state.writes.oldestSince(state.now);
  }

  /**
   * Returns the highest index that every active follower has or, if this node is not the leader,
   * the last index.
   */
  public long settledIndex() {
    return leader == null ? state.log.lastIndex() : leader.wantedFrom();
  }

  /**
   * Returns the membership as of an applied entry, for storing in a snapshot taken at that entry.
   */
  public Membership membershipAt(long index) {
    return state.log.membershipAt(index);
  }

  /** The term of an entry in the log, or of the last compacted one. */
  public long termAt(long index) {
    return state.log.term(index);
  }

  /**
   * Returns the last index of the longest run of whole batches that fits into {@code bytesMax} and
   * does not extend beyond {@code limit}. The first batch is always included.
   *
   * @param first the first index of a batch
   * @param limit the last index of a batch, not less than {@code first}
   * @param bytesMax the maximum total size of the batches
   */
  public long lastWithin(long first, long limit, long bytesMax) {
    return Math.min(limit, state.log.lastWithin(first, bytesMax));
  }

  /**
   * The size in bytes of the batches from the one that begins at {@code first} to the one that ends
   * at {@code last}.
   */
  public long bytes(long first, long last) {
    return state.log.bytes(first, last);
  }

  /** The latest term that this node has seen. */
  public long term() {
    return state.term;
  }

  /** Returns the id of the leader of the current term, or 0 if it is unknown. */
  public long leader() {
    return state.leader;
  }

  /**
   * Returns whether this node considers itself the leader. It may have been deposed without
   * noticing.
   */
  public boolean isLeader() {
    return leader != null;
  }

  /**
   * Returns the status of this node, assuming that the state machine has applied every entry passed
   * to {@link Effects#apply}.
   */
  public Status status() {
    return status(state.applyIndex, state.applyIndex);
  }

  /**
   * Returns the status of this node, with the state machine's progress as supplied by the runtime.
   *
   * @param handedIndex the index of the last entry that was passed to the state machine
   * @param appliedIndex the index of the last entry that the state machine has applied
   */
  public Status status(long handedIndex, long appliedIndex) {
    List<Status.Follower> followers = new ArrayList<>();
    if (leader != null) {
      for (Progress each : leader.followers.all()) {
        followers.add(
            new Status.Follower(
                each.node(),
                each.state(),
                each.match(),
                each.next(),
                each.inflightBytes(),
                each.isPaused(),
                leader.followers.isActive(each.node()),
                starts.hasAppeared(each.node()),
                leader.followers.lostVoters().contains(each.node())));
      }
    }
    return new Status(
        state.self,
        state.role,
        new HardState(state.term, state.vote),
        state.leader,
        state.log.lastIndex(),
        state.writes.durableIndex(),
        state.commitIndex,
        state.applyIndex,
        handedIndex,
        appliedIndex,
        state.log.baseIndex(),
        state.snapshot,
        state.log.membership(),
        state.inDoubt,
        followers);
  }
}
