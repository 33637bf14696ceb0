package io.quorate.raft.internal.trace;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.core.Effects;
import io.quorate.raft.core.Input;
import io.quorate.raft.core.Message;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.Status;
import io.quorate.raft.internal.ForwardingEffects;
import io.quorate.raft.internal.trace.TraceEvent.Name;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.NodeIds;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of a core and reports its events. Computes a {@link Status} for each event: for
 * tests and diagnosis, not for normal operation.
 *
 * <p>The core handles batches; events are reported for each entry. In the core a configuration
 * takes effect when it is appended, in the specification when it is applied: the event is reported
 * then. Not thread-safe.
 */
public final class Tracer {
  private final RaftCore core;
  private final TraceSink sink;

  private Role role = Role.FOLLOWER;
  private long term = -1;
  private long commitIndex;
  private long appliedMembershipAt;

  /** The effects of the current step. */
  private @Nullable Effects effects;

  private final TracingEffects tracingEffects = new TracingEffects();

  /** Creates a tracer for a core, and reports the node's initial state to the sink. */
  public Tracer(RaftCore core, TraceSink sink) {
    this.core = requireNonNull(core, "core");
    this.sink = requireNonNull(sink, "sink");
    Status status = core.status();
    term = status.hardState().term();
    commitIndex = status.commitIndex();
    appliedMembershipAt = status.applyIndex();
    emit(Name.INIT_STATE, null, null);
  }

  /** Runs a step of the core; see {@link RaftCore#step}. */
  public void step(Input input, long nowNanos, Effects out) {
    effects = out;
    if (input instanceof Input.Receive receive) {
      TracedMessage traced =
          TracedMessage.of(receive.from(), core.status().self(), receive.message());
      if (traced != null) {
        emit(received(traced), traced, null);
      }
    } else if (input instanceof Input.Persisted) {
      emit(Name.READY, null, null);
    }
    core.step(input, nowNanos, tracingEffects);
    emitStateChanges();
  }

  private static Name received(TracedMessage message) {
    if (message.isVote()) {
      return message.isRequest()
          ? Name.RECEIVE_REQUEST_VOTE_REQUEST
          : Name.RECEIVE_REQUEST_VOTE_RESPONSE;
    }
    return message.isRequest()
        ? Name.RECEIVE_APPEND_ENTRIES_REQUEST
        : Name.RECEIVE_APPEND_ENTRIES_RESPONSE;
  }

  private static Name sent(TracedMessage message) {
    if (message.isVote()) {
      return message.isRequest() ? Name.SEND_REQUEST_VOTE_REQUEST : Name.SEND_REQUEST_VOTE_RESPONSE;
    }
    return message.isRequest()
        ? Name.SEND_APPEND_ENTRIES_REQUEST
        : Name.SEND_APPEND_ENTRIES_RESPONSE;
  }

  /** Reports a new role or commit index, before the events that follow from it. */
  private void emitStateChanges() {
    Status status = core.status();
    if (status.role() != role || status.hardState().term() != term) {
      role = status.role();
      term = status.hardState().term();
      switch (role) {
        case FOLLOWER -> emit(Name.BECOME_FOLLOWER, null, null);
        case CANDIDATE -> emit(Name.BECOME_CANDIDATE, null, null);
        case LEADER -> emit(Name.BECOME_LEADER, null, null);
        case PRE_CANDIDATE -> {}
      }
    }
    if (status.commitIndex() > commitIndex) {
      commitIndex = status.commitIndex();
      emit(Name.COMMIT, null, null);
    }
  }

  private void emit(Name name, @Nullable TracedMessage message, @Nullable NodeIds change) {
    Status status = core.status();
    sink.event(
        new TraceEvent(
            name,
            status.self(),
            status.hardState(),
            status.commitIndex(),
            status.role(),
            status.lastIndex(),
            status.membership(),
            message,
            change));
  }

  /** Passes effects on, and reports them. */
  private final class TracingEffects implements ForwardingEffects {
    @Override
    public Effects out() {
      return requireNonNull(effects, "effects");
    }

    @Override
    public void append(long write, EntryBatch batch) {
      emitStateChanges();
      if (role == Role.LEADER) {
        // A configuration that begins a term only records the initial members.
        if (batch.payload() instanceof Payload.Configuration configuration
            && core.termAt(batch.firstIndex() - 1) == batch.term()) {
          emit(Name.CHANGE_CONF, null, configuration.membership().voters());
        } else {
          for (int i = 0; i < batch.payload().count(); i++) {
            emit(Name.REPLICATE, null, null);
          }
        }
      }
      out().append(write, batch);
    }

    @Override
    public void installSnapshot(long write, SnapshotMark mark) {
      emitStateChanges();
      emit(Name.RECEIVE_SNAPSHOT, null, null);
      appliedMembershipAt = mark.index();
      out().installSnapshot(write, mark);
    }

    @Override
    public void send(long to, Message message) {
      emitStateChanges();
      TracedMessage traced = TracedMessage.of(core.status().self(), to, message);
      if (traced != null) {
        emit(sent(traced), traced, null);
      }
      out().send(to, message);
    }

    @Override
    public void sendAppend(
        long to,
        long leaderTerm,
        long previousIndex,
        long previousTerm,
        long lastIndex,
        long commit,
        long boot) {
      emitStateChanges();
      TracedMessage traced =
          TracedMessage.append(
              core.status().self(),
              to,
              leaderTerm,
              previousIndex,
              previousTerm,
              Math.max(0, lastIndex - previousIndex),
              commit);
      emit(Name.SEND_APPEND_ENTRIES_REQUEST, traced, null);
      out().sendAppend(to, leaderTerm, previousIndex, previousTerm, lastIndex, commit, boot);
    }

    @Override
    public void sendSnapshot(long to, long leaderTerm, long minimumIndex, long boot) {
      emitStateChanges();
      emit(
          Name.SEND_SNAPSHOT,
          TracedMessage.snapshot(core.status().self(), to, leaderTerm, minimumIndex),
          null);
      out().sendSnapshot(to, leaderTerm, minimumIndex, boot);
    }

    @Override
    public void apply(long index) {
      emitStateChanges();
      Membership before = core.membershipAt(appliedMembershipAt);
      Membership now = core.membershipAt(index);
      appliedMembershipAt = index;
      if (!now.equals(before)) {
        emit(Name.APPLY_CONF_CHANGE, null, now.voters());
      }
      out().apply(index);
    }
  }
}
