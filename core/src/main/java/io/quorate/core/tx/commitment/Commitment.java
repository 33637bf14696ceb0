package io.quorate.core.tx.commitment;

import io.quorate.core.internal.tx.CurrentCall;
import io.quorate.core.internal.tx.PooledCalls;
import io.quorate.core.internal.tx.UnstorableResultException;
import io.quorate.core.internal.tx.VerdictException;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.CallLimit;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.PayloadException;
import io.quorate.core.tx.commitment.BranchState.Status;
import io.quorate.core.tx.commitment.CommitmentState.Course;
import io.quorate.core.tx.commitment.CommitmentState.Staging;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Decision;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.Recovery;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.ResolutionRefusedException;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.Transition;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Atomic commitment as a pure protocol; the package description has its states.
 *
 * @hidden
 */
public final class Commitment implements TransactionProtocol<CommitmentState>, PooledCalls {
  private final ProtocolId id;
  private final Registration registration;
  private final Participants participants;

  private Commitment(ProtocolId id, Registration registration, Participants participants) {
    this.id = id;
    this.registration = registration;
    this.participants = participants;
  }

  /**
   * The protocol of a family.
   *
   * @param participants all participants of unfinished transactions in the log
   */
  public static TransactionProtocol<?> protocol(
      ProtocolId id, Registration registration, Participants participants) {
    return new Commitment(id, registration, participants);
  }

  @Override
  public ProtocolId id() {
    return id;
  }

  @Override
  public Transition<CommitmentState> begin(
      TxId tx, byte[] input, Epoch epoch, Instant now, Map<String, TxId> busyLocks) {
    Opening opening = Opening.decode(input);
    requireUsable(opening.branches(), Set.of());
    TransitionBuilder turn =
        new TransitionBuilder(
            participants,
            registration,
            tx,
            epoch,
            new CommitmentStateBuilder(),
            -1,
            false,
            id.encode(),
            now);
    turn.begin(opening, input);
    turn.emit(new TxEvent.Began(tx, id));
    if (turn.ledger.course == Course.CONFIRM) {
      turn.emit(new TxEvent.Decided(tx, true, "all branches were held"));
    }
    return turn.advance();
  }

  /** Refuses now what would fail later. */
  private void requireUsable(List<BranchPlan> branches, Set<String> taken) {
    Set<String> names = new HashSet<>(taken);
    for (BranchPlan branch : branches) {
      if (!names.add(branch.name())) {
        throw new IllegalArgumentException("branch: " + branch.name() + " twice (expected: once)");
      }
      Terms unused = participants.terms(branch.participant());
    }
  }

  @Override
  public LogRecord enlist(TxId tx, byte[] input, Instant now) {
    requireUsable(Opening.decode(input).branches(), Set.of());
    return new LogRecord(
        tx,
        0,
        LogRecord.Kind.BEGIN,
        LogRecord.Force.FORCED,
        now,
        Set.of(),
        FactCodec.encode(id.encode(), List.of(new Fact.Began(input, now))));
  }

  @Override
  public byte[] input(LogRecord begin) throws UnreadableHistoryException {
    return facts(begin).getFirst() instanceof Fact.Began(byte[] opening, Instant at)
        ? opening
        : new byte[0];
  }

  static List<Fact> facts(LogRecord record) throws UnreadableHistoryException {
    try {
      ByteBuffer body = ByteBuffer.wrap(record.body());
      if (record.seq() == 0) {
        ProtocolId unused = ProtocolId.decode(body);
      }
      return FactCodec.decode(record.body(), body.position());
    } catch (RuntimeException garbled) {
      throw new UnreadableHistoryException(
          "transaction %s, record %d: %s".formatted(record.tx(), record.seq(), garbled));
    }
  }

  private TransitionBuilder read(Recovery recovery) throws UnreadableHistoryException {
    CommitmentStateBuilder ledger = new CommitmentStateBuilder();
    LogRecord last = recovery.history().getLast();
    try {
      for (LogRecord record : recovery.history()) {
        facts(record).forEach(ledger::apply);
      }
      if (!ledger.isEnded()) {
        for (BranchState branch : ledger.branches) {
          Terms unused = participants.terms(branch.plan().participant());
        }
      }
    } catch (IllegalArgumentException odd) {
      throw new UnreadableHistoryException(
          "transaction %s: %s".formatted(last.tx(), odd.getMessage()));
    }
    if (!recovery.afterCrash()) {
      ledger.branches.replaceAll(BranchState::survived);
    }
    boolean parked = last.kind() == LogRecord.Kind.PARK;
    return new TransitionBuilder(
        participants,
        registration,
        last.tx(),
        recovery.epoch(),
        ledger,
        last.seq(),
        parked,
        new byte[0],
        recovery.now());
  }

  @Override
  public void requireReadable(CommitmentState state) throws UnreadableHistoryException {
    for (BranchState branch : state.branches()) {
      try {
        if (!state.isEnded() && !branch.isOver()) {
          participants.requireReadable(branch.plan(), branch.result());
        }
      } catch (PayloadException unreadable) {
        throw new UnreadableHistoryException(
            "transaction %s: the input or answer of %s cannot be read: %s"
                .formatted(state.tx(), branch.plan().name(), unreadable.getMessage()));
      }
    }
  }

  /**
   * A recovering coordinator does not know what the branches answered; an undecided transaction can
   * only be cancelled, unless the branches themselves may have decided (staging): then they are
   * asked.
   */
  @Override
  public Transition<CommitmentState> recover(Recovery recovery, Map<String, TxId> busyLocks)
      throws UnreadableHistoryException {
    return resume(read(recovery), recovery);
  }

  @Override
  public Transition<CommitmentState> recoverSuspect(Recovery recovery, Map<String, TxId> busyLocks)
      throws UnreadableHistoryException {
    TransitionBuilder turn = read(recovery);
    turn.isSuspect = true;
    return resume(turn, recovery);
  }

  @Override
  public Transition<CommitmentState> interrupted(CommitmentState state, Call call, Instant now) {
    BranchState branch = state.branch(call.ref().branch());
    if (branch == null || !branch.crashes().isCounting()) {
      return Transition.stay(state);
    }
    TransitionBuilder turn = new TransitionBuilder(participants, registration, state, now);
    turn.returned(branch);
    return turn.finish();
  }

  private Transition<CommitmentState> resume(TransitionBuilder turn, Recovery recovery) {
    if (!turn.ledger.isEnded()) {
      turn.emit(new TxEvent.Recovered(turn.tx, id, recovery.history().size()));
      if (turn.ledger.course == Course.OPEN) {
        if (turn.ledger.staging == Staging.ON_RECORD) {
          turn.ledger.question();
        } else {
          turn.cancel("its coordinator stopped before it was decided");
        }
      }
    }
    return turn.advance();
  }

  @Override
  public Transition<CommitmentState> step(
      CommitmentState state, Input input, Map<String, TxId> busyLocks) {
    if (state.isEnded()) {
      return afterEnd(state, input);
    }
    TransitionBuilder turn = new TransitionBuilder(participants, registration, state, input.now());
    switch (input) {
      case Input.Reply(Call call, Verdict verdict, Instant now) -> {
        int at = turn.ledger.indexOf(call.ref().branch());
        if (at < 0 || !Objects.equals(call, turn.ledger.branches.get(at).call())) {
          return Transition.stay(state);
        }
        new Replies(turn).take(at, call, verdict);
      }
      case Input.Tick tick -> {}
      case Input.Cancel(String reason, Instant now) -> {
        if (turn.ledger.course != Course.OPEN || turn.ledger.isInQuestion()) {
          return Transition.stay(state);
        }
        turn.cancel("cancelled: " + reason);
      }
      case Input.Request(byte[] body, Instant now) -> take(turn, Ask.decode(body));
      case Input.Resolve(Resolution resolution, Instant now) -> resolve(turn, resolution);
    }
    return turn.advance();
  }

  private static Transition<CommitmentState> afterEnd(CommitmentState state, Input input) {
    String over = "transaction %s has ended".formatted(state.tx());
    return switch (input) {
      case Input.Resolve resolve -> throw new ResolutionRefusedException(over);
      case Input.Request request ->
          throw new RequestRefusedException(
              state.course() == Course.UNDONE ? over + ", undone: " + state.why() : over);
      case Input.Reply reply -> Transition.stay(state);
      case Input.Tick tick -> Transition.stay(state);
      case Input.Cancel cancel -> Transition.stay(state);
    };
  }

  private void take(TransitionBuilder turn, Ask ask) {
    CommitmentStateBuilder ledger = turn.ledger;
    if (ledger.course != Course.OPEN || ledger.closed) {
      throw new RequestRefusedException(
          "transaction %s: %s"
              .formatted(
                  turn.tx, ledger.course == Course.CANCEL ? ledger.why : "it is closed already"));
    }
    switch (ask) {
      case Ask.Add(List<BranchPlan> branches) -> {
        Set<String> taken = new HashSet<>();
        ledger.branches.forEach(branch -> taken.add(branch.plan().name()));
        requireUsable(branches, taken);
        for (BranchPlan branch : branches) {
          for (String scope : ledger.letGo) {
            if (branch.isWithin(scope)) {
              throw new RequestRefusedException(
                  "transaction %s: scope %s is being cancelled".formatted(turn.tx, scope));
            }
          }
        }
        turn.note(new Fact.Added(branches));
      }
      case Ask.Close(byte[] value) -> {
        ledger.closed = true;
        ledger.value = value;
      }
      case Ask.LetGo(String scope) -> turn.letGo(scope, "its scope was cancelled");
    }
  }

  private static void resolve(TransitionBuilder turn, Resolution resolution) {
    int at = turn.ledger.indexOf(resolution.branch());
    BranchState branch = at < 0 ? null : turn.ledger.branches.get(at);
    String refusal = null;
    if (branch == null) {
      refusal = "there is no such branch";
    } else if (!branch.needsPerson()) {
      refusal = "it is %s and needs no decision".formatted(branch.status());
    } else {
      boolean confirming = branch.is(Status.CONFIRM_PARKED) || branch.is(Status.CONFIRM_CONFLICT);
      refusal =
          switch (resolution.action()) {
            case RETRY -> null;
            case TAKE_AS_DONE -> confirming ? null : "it is to be cancelled";
            case TAKE_AS_UNDONE -> confirming ? "it is to be confirmed" : null;
            case UNDO -> "the outcome is decided";
          };
    }
    if (refusal != null) {
      throw new ResolutionRefusedException(
          "transaction %s: %s of %s: %s"
              .formatted(turn.tx, resolution.action(), resolution.branch(), refusal));
    }
    turn.note(new Fact.Resolved(resolution, turn.now));
    turn.emit(new TxEvent.Resolved(turn.tx, resolution, turn.now));
  }

  @Override
  public Standing standing(CommitmentState state) {
    return Standings.of(state.tx(), new CommitmentStateBuilder(state));
  }

  @Override
  public Standing standing(Recovery recovery) throws UnreadableHistoryException {
    TransitionBuilder turn = read(recovery);
    return Standings.of(turn.tx, turn.ledger);
  }

  @Override
  public List<Decision> decisions(List<LogRecord> history) throws UnreadableHistoryException {
    List<Decision> decisions = new ArrayList<>();
    for (LogRecord record : history) {
      for (Fact fact : facts(record)) {
        if (fact instanceof Fact.Resolved(Resolution resolution, Instant at)) {
          decisions.add(new Decision(resolution, at));
        }
      }
    }
    return decisions;
  }

  @Override
  public boolean isSameInput(byte[] first, byte[] second) {
    Opening one = Opening.decode(first);
    Opening other = Opening.decode(second);
    if (one.branches().size() != other.branches().size()) {
      return false;
    }
    for (int i = 0; i < one.branches().size(); i++) {
      BranchPlan was = one.branches().get(i);
      BranchPlan is = other.branches().get(i);
      if (!was.name().equals(is.name())
          || !was.participant().equals(is.participant())
          || !participants.isSameInput(is.participant(), was.input(), is.input())) {
        return false;
      }
    }
    return Arrays.equals(
        first,
        new Opening(other.timeout(), one.branches(), other.closed(), other.held(), other.staged())
            .encode());
  }

  @Override
  public Optional<CallLimit> slots(CommitmentState state, Call call) {
    BranchState branch = state.branch(call.ref().branch());
    return branch == null ? Optional.empty() : participants.slots(branch.plan().participant());
  }

  @Override
  public boolean isPoolable(TxId tx) {
    return participants instanceof PooledCalls calls && calls.isPoolable(tx);
  }

  @Override
  public void abort(BranchRef call) {
    ((PooledCalls) participants).abort(call);
  }

  @Override
  public boolean isWanted(CommitmentState state, Call call) {
    return call.ref().phase() != Phase.TRY || state.course() != Course.CANCEL;
  }

  @Override
  public Verdict perform(CommitmentState state, Call call) {
    return perform(state, call, thrown -> {});
  }

  @Override
  public Verdict perform(CommitmentState state, Call call, Consumer<Throwable> failed) {
    BranchState branch = state.branch(call.ref().branch());
    if (branch == null) {
      throw new IllegalStateException("branch " + call.ref().branch() + " was never added");
    }
    try {
      return CurrentCall.run(
          call.ref(), () -> participants.perform(call.ref(), branch.plan(), branch.result()));
    } catch (Throwable thrown) {
      if (thrown instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      failed.accept(thrown);
      return thrown instanceof UnstorableResultException unstorable
          ? unstorable.toVerdict()
          : VerdictException.toVerdict(thrown);
    }
  }
}
