package io.quorate.testkit.crash;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Effect;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.Recovery;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.Transition;
import io.quorate.testkit.crash.ToyState.Status;
import io.quorate.testkit.crash.ToyState.Step;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A minimal transaction protocol for testing the simulator, which is correct unless given a {@link
 * Flaw}. In one-phase mode it is a saga: branches run in dependency order and are compensated in
 * reverse. In two-phase mode all branches are tried, and then all are confirmed or all are
 * cancelled.
 */
record ToyProtocol(
    Map<String, Set<String>> after,
    boolean twoPhase,
    @Nullable String pivot,
    @Nullable Duration deadline,
    @Nullable String lock,
    BiFunction<ToyState, Call, Verdict> work,
    Set<Flaw> flaws)
    implements TransactionProtocol<ToyState> {

  private static final int ATTEMPTS = 2;
  private static final Duration BACKOFF = Duration.ofMillis(50);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** Returns a saga with sequential branches. */
  static ToyProtocol chain(String... branches) {
    Map<String, Set<String>> after = new LinkedHashMap<>();
    String previous = null;
    for (String branch : branches) {
      after.put(branch, previous == null ? Set.of() : Set.of(previous));
      previous = branch;
    }
    return new ToyProtocol(after, false, null, null, null, ToyProtocol::nothing, Set.of());
  }

  /** Returns a saga with parallel branches. */
  static ToyProtocol parallel(String... branches) {
    Map<String, Set<String>> after = new LinkedHashMap<>();
    for (String branch : branches) {
      after.put(branch, Set.of());
    }
    return new ToyProtocol(after, false, null, null, null, ToyProtocol::nothing, Set.of());
  }

  /** Returns a two-phase protocol with parallel branches. */
  static ToyProtocol reserving(String... branches) {
    return new ToyProtocol(
        parallel(branches).after, true, null, null, null, ToyProtocol::nothing, Set.of());
  }

  private static Verdict nothing(ToyState state, Call call) {
    return new Verdict.Ok(new byte[0]);
  }

  ToyProtocol with(Flaw first, Flaw... more) {
    return new ToyProtocol(after, twoPhase, pivot, deadline, lock, work, EnumSet.of(first, more));
  }

  ToyProtocol pivot(String branch) {
    return new ToyProtocol(after, twoPhase, branch, deadline, lock, work, flaws);
  }

  ToyProtocol deadline(Duration within) {
    return new ToyProtocol(after, twoPhase, pivot, within, lock, work, flaws);
  }

  ToyProtocol lock(String name) {
    return new ToyProtocol(after, twoPhase, pivot, deadline, name, work, flaws);
  }

  ToyProtocol work(BiFunction<ToyState, Call, Verdict> code) {
    return new ToyProtocol(after, twoPhase, pivot, deadline, lock, code, flaws);
  }

  boolean has(Flaw flaw) {
    return flaws.contains(flaw);
  }

  @Override
  public ProtocolId id() {
    return new ProtocolId("relay", "test", 1);
  }

  @Override
  public Transition<ToyState> begin(
      TxId tx, byte[] input, Epoch epoch, Instant now, Map<String, TxId> busyLocks) {
    ToyTransition transition = new ToyTransition(this, ToyState.begun(tx, epoch, now), now);
    transition.addFact("begun " + now);
    return new ToyPlanner(this, transition, busyLocks).advance();
  }

  @Override
  public LogRecord enlist(TxId tx, byte[] input, Instant now) {
    throw new UnsupportedOperationException("cannot start within a local transaction");
  }

  @Override
  public byte[] input(LogRecord begin) {
    return new byte[0];
  }

  private static ToyState read(Recovery recovery) {
    LogRecord first = recovery.history().getFirst();
    ToyState state = null;
    for (LogRecord record : recovery.history()) {
      ByteBuffer body = ByteBuffer.wrap(record.body());
      if (record == first) {
        ProtocolId.decode(body);
      }
      for (String fact : UTF_8.decode(body).toString().split(";", -1)) {
        state =
            state == null
                ? ToyState.begun(
                    first.tx(), recovery.epoch(), Instant.parse(fact.substring("begun ".length())))
                : state.apply(fact);
      }
    }
    LogRecord last = recovery.history().getLast();
    return java.util.Objects.requireNonNull(state)
        .at(last.seq(), last.kind() == LogRecord.Kind.PARK)
        .recoveredBy(recovery.epoch());
  }

  @Override
  public Standing standing(Recovery recovery) {
    return standing(read(recovery));
  }

  @Override
  public Transition<ToyState> recover(Recovery recovery, Map<String, TxId> busyLocks) {
    ToyState read = read(recovery);
    ToyTransition transition = new ToyTransition(this, read, recovery.now());
    if (has(Flaw.RECOVERY_FORGETS_A_BRANCH) && Boolean.FALSE.equals(read.forward())) {
      String forgotten = List.copyOf(after.keySet()).getLast();
      if (!read.is(forgotten, Status.CANCELLED)) {
        transition.addFact("CANCELLED " + forgotten);
      }
    }
    return new ToyPlanner(this, transition, busyLocks).advance();
  }

  @Override
  public Transition<ToyState> step(ToyState state, Input input, Map<String, TxId> busyLocks) {
    if (state.done() != null) {
      return Transition.stay(state);
    }
    ToyTransition transition = new ToyTransition(this, state, input.now());
    ToyPlanner plan = new ToyPlanner(this, transition, busyLocks);
    switch (input) {
      case Input.Reply(Call call, Verdict verdict, Instant now) -> {
        if (!call.equals(state.inFlight().get(call.ref().branch()))) {
          return Transition.stay(state);
        }
        transition.onResponse(call);
        reply(transition, call, verdict);
      }
      case Input.Tick tick -> {}
      case Input.Cancel cancel -> {
        boolean canAbort =
            state.forward() == null && !plan.isPastPivot()
                || has(Flaw.CANCEL_AFTER_DECISION) && !Boolean.FALSE.equals(state.forward());
        if (!canAbort) {
          return Transition.stay(state);
        }
        transition.decide(false);
      }
      case Input.Request request ->
          throw new UnsupportedOperationException("requests are not supported");
      case Input.Resolve resolve ->
          throw new UnsupportedOperationException("manual resolution is not supported");
    }
    return plan.advance();
  }

  private void reply(ToyTransition transition, Call call, Verdict verdict) {
    String branch = call.ref().branch();
    Phase phase = call.ref().phase();
    switch (verdict) {
      case Verdict.Ok ok when has(Flaw.ASKS_FOR_EVER) -> retry(transition, call);
      case Verdict.Ok ok ->
          transition.addFact(
              switch (phase) {
                    case TRY -> "DONE ";
                    case CONFIRM -> "CONFIRMED ";
                    case CANCEL -> "CANCELLED ";
                  }
                  + branch);
      case Verdict.No no -> refused(transition, branch, phase);
      case Verdict.Conflict conflict -> refused(transition, branch, phase);
      case Verdict.Unknown unknown -> retry(transition, call);
      case Verdict.Ongoing ongoing -> {
        if (has(Flaw.THROWS_AT_ONGOING)) {
          throw new IllegalStateException("ongoing");
        }
        retry(transition, call);
      }
    }
  }

  private void refused(ToyTransition transition, String branch, Phase phase) {
    if (phase == Phase.TRY && transition.state().forward() == null) {
      transition.addFact("REFUSED " + branch);
      transition.decide(false);
    } else if (phase != Phase.TRY) {
      transition.addFact("CONFLICT " + branch);
    }
  }

  private void retry(ToyTransition transition, Call call) {
    String branch = call.ref().branch();
    int attempt = call.ref().attempt();
    boolean undecided = transition.state().forward() == null;
    if (has(Flaw.UNKNOWN_TAKEN_AS_DONE) && call.ref().phase() != Phase.TRY) {
      transition.addFact(
          (call.ref().phase() == Phase.CONFIRM ? "CONFIRMED " : "CANCELLED ") + branch);
    } else if (has(Flaw.HAZARD_FROM_SILENCE)) {
      transition.answer(
          new Outcome.Hazard<>(transition.state().tx(), List.of("no answer of " + branch)));
      transition.addFact(
          "tried %s %d %s".formatted(branch, attempt, transition.now().plus(BACKOFF)));
    } else if (undecided && attempt >= ATTEMPTS && !branch.equals(pivot)) {
      transition.addFact("tried %s %d %s".formatted(branch, attempt, transition.now()));
      transition.decide(false);
    } else {
      transition.addFact(
          "tried %s %d %s".formatted(branch, attempt, transition.now().plus(BACKOFF)));
    }
  }

  @Override
  public Standing standing(ToyState state) {
    List<Standing.Branch> branches = new ArrayList<>();
    for (Map.Entry<String, Set<String>> entry : after.entrySet()) {
      Step known = state.step(entry.getKey());
      branches.add(
          new Standing.Branch(
              entry.getKey(),
              entry.getValue(),
              !entry.getKey().equals(pivot),
              Standing.State.IDLE,
              known.attempts(),
              known.status().name()));
    }
    Boolean forward = state.forward();
    Outcome.Direction direction =
        forward == null
            ? Outcome.Direction.UNDECIDED
            : forward ? Outcome.Direction.FORWARD : Outcome.Direction.BACKWARD;
    return new Standing(direction, branches, outcome(state, direction));
  }

  static Outcome<byte[]> outcome(ToyState state, Outcome.Direction direction) {
    Boolean done = state.done();
    if (done != null) {
      return done
          ? new Outcome.Done<>(state.tx(), new byte[0])
          : new Outcome.Undone<>(state.tx(), "turned back");
    }
    return state.namesOf(Status.CONFLICT).isEmpty()
        ? new Outcome.Pending<>(state.tx(), direction, List.copyOf(state.inFlight().keySet()))
        : new Outcome.Hazard<>(state.tx(), state.namesOf(Status.CONFLICT));
  }

  @Override
  public Verdict perform(ToyState state, Call call) {
    return work.apply(state, call);
  }

  /** Creates the next attempt of a call to a branch. */
  static Call call(ToyState state, String branch, Phase phase) {
    BranchRef ref =
        new BranchRef(
            state.tx(),
            branch,
            phase,
            state.step(branch).attempts() + 1,
            state.epoch(),
            state.startedAt());
    return new Call(ref, TIMEOUT);
  }

  /** Encodes facts as a record body. The first record is prefixed with the protocol's ID. */
  byte[] body(int seq, List<String> facts) {
    byte[] encodedFacts = String.join(";", facts).getBytes(UTF_8);
    if (seq > 0) {
      return encodedFacts;
    }
    byte[] prefix = id().encode();
    byte[] body = Arrays.copyOf(prefix, prefix.length + encodedFacts.length);
    System.arraycopy(encodedFacts, 0, body, prefix.length, encodedFacts.length);
    return body;
  }

  /** Decides whether a record needs an fsync. */
  LogRecord.Force force(LogRecord.Kind kind, List<String> facts) {
    boolean lazy =
        switch (kind) {
          case BEGIN -> has(Flaw.BEGIN_NOT_FORCED);
          case DECIDE -> has(Flaw.DECISION_NOT_FORCED);
          // A saga's successful END is its commit decision. Any other END follows a durable
          // decision and only saves recovery work.
          case END -> has(Flaw.TOLD_BEFORE_DURABLE) || twoPhase || facts.contains("end false");
          case PARK, RESOLVE -> false;
          // The steps before a pivot must be durable, so that recovery knows that the pivot may
          // have run.
          case STEP -> !facts.contains("locked") && pivot == null;
        };
    return lazy ? LogRecord.Force.LAZY : LogRecord.Force.FORCED;
  }

  List<Effect> effects(@Nullable Instant wakeAt, List<Effect> others) {
    List<Effect> effects = new ArrayList<>(others);
    if (wakeAt != null && !has(Flaw.RETRY_LOST)) {
      effects.add(new Effect.WakeAt(wakeAt));
    }
    return effects;
  }
}
