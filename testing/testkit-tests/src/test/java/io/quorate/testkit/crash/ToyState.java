package io.quorate.testkit.crash;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.Call;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The immutable state of a {@link ToyProtocol}, derived from its logged facts, plus the calls in
 * flight.
 *
 * @param forward true after the decision to commit, false after that to roll back, else null
 * @param done true once it has committed, false once it has rolled back, else null
 */
record ToyState(
    TxId tx,
    Epoch epoch,
    int seq,
    Instant startedAt,
    Map<String, Step> steps,
    @Nullable Boolean forward,
    @Nullable Boolean done,
    boolean locked,
    boolean parked,
    boolean recovered,
    Map<String, Call> inFlight) {

  enum Status {
    NEW,
    DONE,
    REFUSED,
    CONFIRMED,
    CANCELLED,
    CONFLICT
  }

  /** The progress of one branch. */
  record Step(Status status, int attempts, @Nullable Instant retryAt) {
    static final Step NEW = new Step(Status.NEW, 0, null);
  }

  static ToyState begun(TxId tx, Epoch epoch, Instant now) {
    return new ToyState(tx, epoch, -1, now, Map.of(), null, null, false, false, false, Map.of());
  }

  Step step(String branch) {
    return steps.getOrDefault(branch, Step.NEW);
  }

  boolean is(String branch, Status status) {
    return step(branch).status() == status;
  }

  /** Applies one logged fact, which consists of space-separated words. */
  ToyState apply(String fact) {
    String[] words = fact.split(" ", -1);
    return switch (words[0]) {
      case "forward" -> decided(true);
      case "back" -> decided(false);
      case "locked" ->
          new ToyState(
              tx, epoch, seq, startedAt, steps, forward, done, true, parked, recovered, inFlight);
      case "end" ->
          new ToyState(
              tx,
              epoch,
              seq,
              startedAt,
              steps,
              forward,
              Boolean.valueOf(words[1]),
              locked,
              parked,
              recovered,
              inFlight);
      case "tried" ->
          with(
              words[1],
              new Step(
                  step(words[1]).status(), Integer.parseInt(words[2]), Instant.parse(words[3])));
      default -> with(words[1], new Step(Status.valueOf(words[0]), 0, null));
    };
  }

  /** Records the decision and resets the attempt counters. */
  private ToyState decided(boolean commits) {
    Map<String, Step> reset = new LinkedHashMap<>();
    steps.forEach((name, step) -> reset.put(name, new Step(step.status(), 0, null)));
    return new ToyState(
        tx, epoch, seq, startedAt, reset, commits, done, locked, parked, recovered, inFlight);
  }

  private ToyState with(String branch, Step step) {
    Map<String, Step> changed = new LinkedHashMap<>(steps);
    changed.put(branch, step);
    return new ToyState(
        tx, epoch, seq, startedAt, changed, forward, done, locked, parked, recovered, inFlight);
  }

  ToyState calls(Map<String, Call> changed) {
    return new ToyState(
        tx,
        epoch,
        seq,
        startedAt,
        steps,
        forward,
        done,
        locked,
        parked,
        recovered,
        Map.copyOf(changed));
  }

  ToyState at(int newSeq, boolean isParked) {
    return new ToyState(
        tx, epoch, newSeq, startedAt, steps, forward, done, locked, isParked, recovered, inFlight);
  }

  ToyState recoveredBy(Epoch by) {
    return new ToyState(
        tx, by, seq, startedAt, steps, forward, done, locked, parked, true, Map.of());
  }

  List<String> namesOf(Status status) {
    List<String> names = new ArrayList<>();
    steps.forEach((name, step) -> {
      if (step.status() == status) {
        names.add(name);
      }
    });
    return names;
  }
}
