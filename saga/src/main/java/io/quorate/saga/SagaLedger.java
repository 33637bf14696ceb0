package io.quorate.saga;

import io.quorate.core.internal.tx.call.Causes;
import io.quorate.core.tx.Phase;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of a saga, computed by applying its facts in order. Immutable.
 *
 * @param began the first fact, with the input and outline of the current version
 * @param version the current version of the definition
 * @param steps the state of each step that has one; all others are {@link StepState#NEW}
 * @param flows the conditions, waits, signals and items of the steps that have any
 * @param undoing the reason for the rollback, or {@code null} while the saga moves forward
 * @param resumed whether the history contains {@link SagaFact.Resumed}
 * @param ended true if it succeeded, false if it ended otherwise, {@code null} while unfinished
 * @param abandoned the decision of the operator who ended it without its definition
 */
record SagaLedger(
    SagaFact.Began began,
    int version,
    Map<String, StepState> steps,
    Map<String, StepFlow> flows,
    @Nullable String undoing,
    boolean resumed,
    @Nullable Boolean ended,
    SagaFact.@Nullable Abandoned abandoned) {

  static SagaLedger begin(SagaFact.Began began, int version) {
    return new SagaLedger(began, version, Map.of(), Map.of(), null, false, null, null);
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

  /**
   * Returns whether the step has a condition that has not been evaluated yet. Such a step has never
   * run.
   */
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

  /**
   * Returns the reason for the rollback as callers and steps may read it, without the error that it
   * quotes for operators; {@code null} while the saga moves forward.
   */
  @Nullable String undoReason() {
    return undoing == null ? null : Causes.withoutError(undoing);
  }

  /** Returns the steps that have no result, but may have been called under the current version. */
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
          && !(outline.isConditional() && flow(outline.step()).isSelected() == null)) {
        running.add(outline.step());
      }
    }
    return running;
  }

  SagaLedger apply(SagaFact fact) {
    return new LedgerBuilder(this).apply(fact).build();
  }

  SagaLedger with(String step, StepState state) {
    return new LedgerBuilder(this).put(step, state).build();
  }

  /** Returns the steps whose action may have been called, and may be called again. */
  Set<String> unfinished() {
    Set<String> unfinished = mayBeRunning();
    steps.forEach((name, state) -> {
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

  SagaLedger migrate(SagaFact.Migrated migrated) {
    Map<String, StepState> renamed = new LinkedHashMap<>();
    steps.forEach((name, state) -> renamed.put(migrated.names().getOrDefault(name, name), state));
    // The new version may order its steps differently, so those that may have been running under
    // the old order are marked explicitly.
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
        now, migrated.to(), renamed, migrateFlows(migrated), undoing, resumed, ended, abandoned);
  }

  /**
   * Carries the conditions, waits and signals over to the new version's steps. A wait continues
   * only if its step keeps its role. A step that has begun is marked as selected, so that a
   * condition added by the new version cannot skip it.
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
      if (flow.evidence().undoDue() == null && mayBeUndoing(old.step())) {
        // The new order may hold this compensation back, and then make it look like a first call.
        flow = flow.with(flow.evidence().withDue(Phase.CANCEL, began.startedAt()));
      }
      renamed.put(name, flow);
    }
    return renamed;
  }

  private boolean mayBeUndoing(String name) {
    return !forward()
        && began.outline().stream()
            .allMatch(later -> !later.after().contains(name) || step(later.step()).hasNoEffect());
  }
}
