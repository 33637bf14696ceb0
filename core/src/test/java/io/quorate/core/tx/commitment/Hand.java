package io.quorate.core.tx.commitment;

import static java.util.Objects.requireNonNull;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Effect;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.Recovery;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.Transition;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One transaction driven by hand: no log, no thread, no clock but {@link #pass}. */
final class Hand {
  static final TxId TX = new TxId("tx/1");
  static final Verdict OK = new Verdict.Ok(new byte[] {7});
  static final Verdict NO = new Verdict.No("no");
  static final Verdict LOST = new Verdict.Unknown("lost");

  /** What a participant answers that has only read. */
  static final Verdict READ_ONLY = new Verdict.Ok(new byte[0]);

  private static final Participants ANY =
      new Participants() {
        @Override
        public Terms terms(String participant) {
          if (!participant.equals("any")) {
            throw new IllegalArgumentException(
                "participant: %s (expected: any)".formatted(participant));
          }
          Retry retry = Retry.exponential(Duration.ofMillis(100), Duration.ofSeconds(10));
          return new Terms(Duration.ofSeconds(1), retry.attempts(2), retry.attempts(3));
        }

        @Override
        public boolean isHeld(String participant, byte[] result) {
          return result.length > 0;
        }

        @Override
        public Verdict perform(BranchRef ref, BranchPlan branch, byte @Nullable [] held) {
          return OK;
        }
      };

  private final Commitment protocol;
  private final List<LogRecord> history = new ArrayList<>();
  private final Map<String, Call> out = new TreeMap<>();
  private final List<Outcome<byte[]>> told = new ArrayList<>();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private long epoch = 1;
  private @Nullable Instant wakeAt;
  private CommitmentState state;

  private Hand(Registration registration, Opening opening) {
    protocol =
        (Commitment)
            Commitment.protocol(new ProtocolId("tcc", "transaction", 1), registration, ANY);
    Transition<CommitmentState> begun =
        protocol.begin(TX, opening.encode(), epoch(), now, Map.of());
    state = begun.next();
    settle(begun);
  }

  static Hand closed(String... branches) {
    return new Hand(Registration.FORCED, new Opening(null, plans(branches), true));
  }

  /** Whose branches were all held before it began. */
  static Hand held(String... branches) {
    List<byte[]> held = new ArrayList<>();
    for (String branch : branches) {
      held.add(branch.getBytes(StandardCharsets.UTF_8));
    }
    return new Hand(Registration.LAZY, Opening.held(plans(branches), held));
  }

  static Hand lazy(String... branches) {
    return new Hand(Registration.LAZY, new Opening(null, plans(branches), true));
  }

  /** Whose branches decide once the log has them. */
  static Hand staged(String... branches) {
    return new Hand(Registration.LAZY, Opening.staged(plans(branches)));
  }

  static Hand open(Duration timeout) {
    return new Hand(Registration.FORCED, new Opening(timeout, List.of(), false));
  }

  static List<BranchPlan> plans(String... branches) {
    List<BranchPlan> plans = new ArrayList<>();
    for (String branch : branches) {
      plans.add(new BranchPlan(branch, "any", new byte[0]));
    }
    return plans;
  }

  private Epoch epoch() {
    return new Epoch("me", epoch);
  }

  private void settle(Transition<CommitmentState> transition) {
    state = transition.next();
    if (transition.records().isEmpty() && transition.effects().isEmpty()) {
      return;
    }
    history.addAll(transition.records());
    wakeAt = null;
    for (Effect effect : transition.effects()) {
      switch (effect) {
        case Effect.Start(Call call) -> out.put(call.ref().branch(), call);
        case Effect.WakeAt(Instant at) -> wakeAt = at;
        case Effect.GoOn goOn -> wakeAt = now;
        case Effect.Answer(Outcome<byte[]> outcome) -> told.add(outcome);
        case Effect.Emit emit -> {}
      }
    }
  }

  private Hand take(Input input) {
    settle(protocol.step(state, input, Map.of()));
    return this;
  }

  Hand reply(String branch, Verdict verdict) {
    return take(new Input.Reply(requireNonNull(out.remove(branch), branch), verdict, now));
  }

  /** Delivers a reply three times: twice before the backoff has passed, and once after it. */
  Hand replyRepeatedly(String branch, Verdict verdict, Duration backoff) {
    Call call = requireNonNull(out.get(branch), branch);
    reply(branch, verdict).take(new Input.Reply(call, verdict, now)).pass(backoff);
    return take(new Input.Reply(call, verdict, now));
  }

  Hand ask(Ask ask) {
    return take(new Input.Request(ask.encode(), now));
  }

  Hand cancel() {
    return take(new Input.Cancel("changed my mind", now));
  }

  Hand resolve(String branch, Resolution.Action action) {
    return take(new Input.Resolve(new Resolution(branch, action, "ann", "ticket 88"), now));
  }

  Hand pass(Duration duration) {
    now = now.plus(duration);
    return wakeAt == null || wakeAt.isAfter(now) ? this : take(new Input.Tick(now));
  }

  /** As {@link #restart}, after several coordinators without progress. */
  Hand restartRepeatedly() throws UnreadableHistoryException {
    out.clear();
    epoch++;
    settle(protocol.recoverSuspect(new Recovery(history, epoch(), now, true), Map.of()));
    return this;
  }

  /** The coordinator dies with all its records on disk, and another one takes over. */
  Hand restart() throws UnreadableHistoryException {
    out.clear();
    epoch++;
    settle(protocol.recover(new Recovery(history, epoch(), now, true), Map.of()));
    return this;
  }

  /** The calls that are out: their phases and branches. */
  List<String> calls() {
    return out.values().stream()
        .map(call -> call.ref().phase() + " " + call.ref().branch())
        .toList();
  }

  /** The kinds of all records, those that need no fsync with a question mark. */
  List<String> records() {
    return history.stream()
        .map(record -> record.kind() + (record.force() == LogRecord.Force.LAZY ? "?" : ""))
        .toList();
  }

  /** What callers were told. */
  List<Outcome<byte[]>> told() {
    return told;
  }

  Standing standing() {
    return protocol.standing(state);
  }
}
