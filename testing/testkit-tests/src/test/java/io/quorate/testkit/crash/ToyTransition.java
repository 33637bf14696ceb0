package io.quorate.testkit.crash;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.Effect;
import io.quorate.core.tx.machine.Transition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Collects the facts and effects of one transition of a {@link ToyProtocol}. */
final class ToyTransition {
  private final ToyProtocol protocol;
  private final Instant now;
  private final List<String> facts = new ArrayList<>();
  private final List<Effect> effects = new ArrayList<>();
  private ToyState state;

  ToyTransition(ToyProtocol protocol, ToyState state, Instant now) {
    this.protocol = protocol;
    this.state = state;
    this.now = now;
  }

  ToyState state() {
    return state;
  }

  Instant now() {
    return now;
  }

  void addFact(String fact) {
    facts.add(fact);
    if (!fact.startsWith("begun ")) {
      state = state.apply(fact);
    }
  }

  void decide(boolean forward) {
    addFact(forward ? "forward" : "back");
  }

  void answer(Outcome<byte[]> outcome) {
    effects.add(new Effect.Answer(outcome));
  }

  void call(String branch, Phase phase) {
    Call call = ToyProtocol.call(state, branch, phase);
    Map<String, Call> inFlight = new LinkedHashMap<>(state.inFlight());
    inFlight.put(branch, call);
    state = state.calls(inFlight);
    effects.add(new Effect.Start(call));
  }

  void onResponse(Call call) {
    Map<String, Call> inFlight = new LinkedHashMap<>(state.inFlight());
    inFlight.remove(call.ref().branch());
    state = state.calls(inFlight);
  }

  Transition<ToyState> finish(@Nullable Instant wakeAt, boolean parks, @Nullable String lock) {
    List<LogRecord> records = List.of();
    int seq = state.seq();
    if (!facts.isEmpty()) {
      seq++;
      LogRecord.Kind kind = kind(seq, parks);
      boolean waits =
          state.inFlight().isEmpty() && state.done() == null && !protocol.has(Flaw.RETRY_LOST);
      records =
          List.of(
              new LogRecord(
                  state.tx(),
                  seq,
                  kind,
                  protocol.force(kind, facts),
                  waits ? wakeAt : null,
                  lock == null ? Set.of() : Set.of(lock),
                  protocol.body(seq, facts)));
    }
    return new Transition<>(state.at(seq, parks), records, protocol.effects(wakeAt, effects));
  }

  private LogRecord.Kind kind(int seq, boolean parks) {
    if (seq == 0) {
      return LogRecord.Kind.BEGIN;
    }
    if (state.done() != null) {
      return LogRecord.Kind.END;
    }
    if (parks) {
      return LogRecord.Kind.PARK;
    }
    return facts.contains("forward") || facts.contains("back")
        ? LogRecord.Kind.DECIDE
        : LogRecord.Kind.STEP;
  }
}
