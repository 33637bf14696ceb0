package io.quorate.saga;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.machine.Resolution;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The fold of a saga's facts: all that is durably known, and nothing else. Immutable.
 *
 * @param began how it began, with the input in the form of the version followed now
 * @param version the version of the definition followed now
 * @param steps what is known of each step anything is known of
 * @param flows the conditions, waits, signals and items of the steps that have any
 * @param undoing why it is being undone; {@code null} while it goes forward
 * @param resumed whether a crash may have lost answers whose result its caller had already got
 * @param ended how it ended: true for done; {@code null} while it has not
 */
record SagaLedger(
    SagaFact.Began began,
    int version,
    Map<String, StepState> steps,
    Map<String, StepFlow> flows,
    @Nullable String undoing,
    boolean resumed,
    @Nullable Boolean ended) {

  static SagaLedger begin(SagaFact.Began began, int version) {
    return new SagaLedger(began, version, Map.of(), Map.of(), null, false, null);
  }

  StepState step(String name) {
    return steps.getOrDefault(name, StepState.NEW);
  }

  StepFlow flow(String name) {
    return flows.getOrDefault(name, StepFlow.NONE);
  }

  SagaFact.@Nullable Outline outline(String name) {
    for (SagaFact.Outline step : began.outline()) {
      if (step.step().equals(name)) {
        return step;
      }
    }
    return null;
  }

  /** Returns the present name of a step that a migration may have renamed. */
  String currentName(String name) {
    if (outline(name) == null) {
      for (Map.Entry<String, StepFlow> step : flows.entrySet()) {
        if (step.getValue().names().former().contains(name)) {
          return step.getKey();
        }
      }
    }
    return name;
  }

  /** Returns whether the step has a condition without a value yet, so that it has never run. */
  boolean isGated(String name) {
    SagaFact.Outline step = outline(name);
    return step != null && step.isConditional() && flow(name).isSelected() == null;
  }

  /** Returns whether the outcome is final and {@code onEnd} may have been called. */
  boolean isEnding() {
    return flow(Step.ON_END).isSelected() != null;
  }

  /** Returns whether the step's action is due rather than its compensation. */
  boolean forward(String step) {
    return forward() || step.equals(Step.ON_END);
  }

  boolean forward() {
    return undoing == null;
  }

  /** The steps without an answer that the version followed so far may have called. */
  Set<String> mayBeRunning() {
    Set<String> running = new LinkedHashSet<>();
    for (SagaFact.Outline outline : began.outline()) {
      StepState state = step(outline.step());
      boolean free =
          outline.after().stream().allMatch(name -> step(name).is(StepState.Status.DONE))
              && (state.locked() || !outline.locks());
      if (forward()
          && state.is(StepState.Status.IDLE)
          && (state.mayHaveRun() || free)
          && !isGated(outline.step())) {
        running.add(outline.step());
      }
    }
    return running;
  }

  SagaLedger apply(SagaFact fact) {
    return switch (fact) {
      case SagaFact.Began again ->
          throw new IllegalStateException("a second begin at " + again.startedAt());
      case SagaFact.Locked(String step) -> with(step, step(step).withLock());
      case SagaFact.Tried t ->
          settled(t.step(), step(t.step()).tried(t.attempt(), t.retryAt(), t.cause()));
      case SagaFact.Done(String step, byte[] result) -> settled(step, step(step).done(result));
      case SagaFact.Refused(String step, String reason) ->
          settled(step, step(step).to(StepState.Status.REFUSED, reason));
      case SagaFact.Decided decided -> decide(decided);
      case SagaFact.Undone(String step) ->
          settled(step, step(step).to(StepState.Status.UNDONE, ""));
      case SagaFact.Parked(String step, Phase phase, int attempts, String why) ->
          settled(
              step,
              step(step)
                  .parked(
                      phase == Phase.TRY ? StepState.Status.PARKED : StepState.Status.PARKED_UNDO,
                      attempts,
                      why));
      case SagaFact.Conflicted(String step, Phase phase, String what) ->
          settled(step, step(step).to(StepState.Status.CONFLICT, phase + ": " + what));
      case SagaFact.Resolved resolved -> resolve(resolved.resolution());
      case SagaFact.Migrated migrated -> migrate(migrated);
      case SagaFact.Traced traced -> this;
      case SagaFact.Flow flow -> applyFlow(flow.step(), flow);
      case SagaFact.Resumed() -> new SagaLedger(began, version, steps, flows, undoing, true, ended);
      case SagaFact.Ended(boolean done) ->
          new SagaLedger(began, version, steps, flows, undoing, resumed, done);
    };
  }

  private SagaLedger applyFlow(String name, SagaFact.Flow fact) {
    StepFlow flow = flow(name);
    return switch (fact) {
      case SagaFact.Selected selected ->
          with(name, flow.selected(selected.runs()))
              .with(
                  name,
                  selected.runs() ? step(name) : step(name).to(StepState.Status.DONE, "skipped"));
      case SagaFact.Waiting waiting ->
          with(name, flow.waitingUntil(waiting.until()))
              .with(name, step(name).waiting(waiting.until()));
      case SagaFact.Signaled signal -> with(name, flow.signaled(signal.value()));
      case SagaFact.TimedOut timedOut -> with(name, flow.timedOut());
      case SagaFact.Items list -> with(name, flow.withItems(list.items()));
      case SagaFact.Replied reply -> this;
    };
  }

  /** Sets the state of a step, and ends its wait if it has one. */
  private SagaLedger settled(String step, StepState state) {
    SagaLedger next = with(step, state);
    return flow(step).until() == null ? next : next.with(step, flow(step).waitingUntil(null));
  }

  private SagaLedger with(String step, StepFlow flow) {
    Map<String, StepFlow> changed = new LinkedHashMap<>(flows);
    changed.put(step, flow);
    return new SagaLedger(began, version, steps, changed, undoing, resumed, ended);
  }

  /** The step may have been called by an earlier coordinator; kept in memory only. */
  SagaLedger asked(String step, boolean isFirstStart) {
    return with(step, step(step).asked(isFirstStart));
  }

  /** Lost answers may have led an earlier coordinator as far as this step; kept in memory only. */
  SagaLedger perhapsCalled(String step) {
    return with(step, step(step).perhapsCalled());
  }

  SagaLedger with(String step, StepState state) {
    Map<String, StepState> changed = new LinkedHashMap<>(steps);
    changed.put(step, state);
    return new SagaLedger(began, version, changed, flows, undoing, resumed, ended);
  }

  private SagaLedger decide(SagaFact.Decided decided) {
    Map<String, StepState> changed = new LinkedHashMap<>();
    steps.forEach(
        (name, state) ->
            changed.put(
                name, state.is(StepState.Status.IDLE) ? state.to(state.status(), "") : state));
    for (String step : decided.doubtful()) {
      changed.put(step, step(step).to(StepState.Status.DOUBTFUL, "no answer when undoing began"));
    }
    Map<String, StepFlow> stopped = new LinkedHashMap<>(flows);
    stopped.replaceAll((name, flow) -> flow.waitingUntil(null));
    return new SagaLedger(began, version, changed, stopped, decided.why(), resumed, ended);
  }

  private SagaLedger resolve(Resolution resolution) {
    String name = resolution.branch();
    StepState state = step(name);
    String note = resolution.action() + " by " + resolution.by() + ": " + resolution.why();
    return switch (resolution.action()) {
      case UNDO -> this;
      case TAKE_AS_DONE ->
          (isGated(name) ? with(name, flow(name).selected(true)) : this)
              .with(name, state.done(null));
      case TAKE_AS_UNDONE ->
          with(
              name, state.to(forward() ? StepState.Status.REFUSED : StepState.Status.UNDONE, note));
      case RETRY ->
          confirmKeys(name)
              .with(
                  name,
                  state.to(
                      forward(name)
                          ? StepState.Status.IDLE
                          : state.result() == null
                              ? StepState.Status.DOUBTFUL
                              : StepState.Status.DONE,
                      note));
    };
  }

  private SagaLedger confirmKeys(String name) {
    Phase phase = forward(name) ? Phase.TRY : Phase.CANCEL;
    return step(name).detail().startsWith(StepNames.AMBIGUOUS)
        ? with(name, flow(name).with(flow(name).names().confirm(phase)))
        : this;
  }

  /** Returns the steps whose action may have been called, and may be called again. */
  Set<String> unfinished() {
    Set<String> unfinished = mayBeRunning();
    steps.forEach(
        (name, state) -> {
          if (forward() && !state.is(StepState.Status.DONE)) {
            unfinished.add(name);
          }
        });
    return unfinished;
  }

  /** Returns whether the releases without waits, conditions and lists can read an outline. */
  private static boolean isPlain(List<SagaFact.Outline> outline) {
    return outline.stream().allMatch(step -> step.role() == StepRole.CALL && !step.isConditional());
  }

  private SagaLedger migrate(SagaFact.Migrated migrated) {
    Map<String, StepState> renamed = new LinkedHashMap<>();
    steps.forEach((name, state) -> renamed.put(migrated.names().getOrDefault(name, name), state));
    // The new version may know another order: note what may have been running under the old one.
    for (String old : mayBeRunning()) {
      String name = migrated.names().getOrDefault(old, old);
      StepState state = renamed.getOrDefault(name, StepState.NEW);
      renamed.put(
          name,
          new StepState(
              state.status(), 0, null, state.detail(), state.locked(), true, state.wasCalled()));
    }
    SagaFact.Began now =
        new SagaFact.Began(
            migrated.input(),
            began.startedAt(),
            began.deadline(),
            began.durability(),
            migrated.outline(),
            began.namespace());
    return new SagaLedger(
        now, migrated.to(), renamed, migrateFlows(migrated), undoing, resumed, ended);
  }

  /**
   * A wait continues if its step keeps its role. A new condition does not stop a step that has
   * begun.
   */
  private Map<String, StepFlow> migrateFlows(SagaFact.Migrated migrated) {
    Map<String, SagaFact.Outline> next = new HashMap<>();
    migrated.outline().forEach(step -> next.put(step.step(), step));
    Map<String, StepFlow> renamed = new LinkedHashMap<>();
    flows.forEach((old, flow) -> renamed.put(migrated.names().getOrDefault(old, old), flow));
    Set<String> running = mayBeRunning();
    Set<String> ambiguous =
        isPlain(began.outline()) && isPlain(migrated.outline()) ? unfinished() : Set.of();
    for (SagaFact.Outline old : began.outline()) {
      String name = migrated.names().getOrDefault(old.step(), old.step());
      SagaFact.Outline now = next.get(name);
      boolean hasBegun = steps.containsKey(old.step()) || running.contains(old.step());
      boolean isMarked = migrated.keptKeys().contains(old.step());
      StepNames names = flow(old.step()).names().migratedFrom(old.step(), hasBegun || isMarked);
      if (!isMarked && !name.equals(old.step()) && ambiguous.contains(old.step())) {
        names = names.alsoPerhapsCalledAs(name);
      }
      StepFlow flow = flow(old.step()).with(names);
      if (now == null || now.role() != old.role()) {
        flow = flow.waitingUntil(null);
      }
      if (hasBegun && !old.isConditional() && flow.isSelected() == null) {
        flow = flow.selected(true);
      }
      renamed.put(name, flow);
    }
    return renamed;
  }
}
