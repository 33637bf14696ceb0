package io.quorate.sagasim;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The effects of one saga at its participants, by the branch names in its idempotency keys. */
final class SagaEffects {
  /** The branches whose action has taken effect, and those of them that are not compensated. */
  final Set<String> performed = new TreeSet<>();

  final Set<String> present = new TreeSet<>();

  /** The base names of the steps whose compensation has succeeded, even with nothing to undo. */
  final Set<String> compensatedSteps = new TreeSet<>();

  /** The calls that a barrier has rejected as too old, by base name and phase. */
  private final Map<String, String> tooOld = new HashMap<>();

  /** The retriable steps whose refusal a barrier has stored. */
  private final Set<String> refusedSteps = new TreeSet<>();

  /**
   * The base names of the steps that an operator has undone by hand, and closed for later calls.
   */
  private final Set<String> closedSteps = new TreeSet<>();

  private final Consumer<String> onRepeated;

  SagaEffects(Consumer<String> onRepeated) {
    this.onRepeated = onRepeated;
  }

  static Set<String> baseNames(Set<String> branches) {
    return branches.stream().map(Release::baseName).collect(Collectors.toCollection(TreeSet::new));
  }

  void perform(String branch) {
    if (hasPerformed(branch)) {
      onRepeated.accept(
          branch + " took effect twice; the steps already performed are " + performed);
    }
    performed.add(branch);
    present.add(branch);
  }

  void undo(String branch) {
    if (!present.remove(branch)) {
      onRepeated.accept(
          branch + " was compensated although it never ran or was already compensated");
    }
  }

  boolean hasPerformed(String step) {
    return baseNames(performed).contains(Release.baseName(step));
  }

  /** Simulates the operator who has taken a step as undone, and makes that statement true. */
  void undoManually(String step) {
    String base = Release.baseName(step);
    present.removeIf(branch -> Release.baseName(branch).equals(base));
    compensatedSteps.add(base);
    closedSteps.add(base);
  }

  boolean isClosed(String step) {
    return closedSteps.contains(Release.baseName(step));
  }

  boolean hasMetTooOld() {
    return !tooOld.isEmpty();
  }

  void onTooOld(BranchRef ref) {
    tooOld.put(Release.baseName(ref.branch()) + ref.phase(), ref.branch());
  }

  void onStoredRefusal(BranchRef ref) {
    refusedSteps.add(ref.branch());
  }

  /**
   * Simulates an operator who manually performs a call that the barrier has refused for good, or
   * rejected as too old, unless it has already taken effect. Returns whether the call is now
   * complete.
   */
  boolean repairManually(String step, Phase phase) {
    String base = Release.baseName(step);
    String branch = refusedSteps.contains(step) ? step : tooOld.get(base + phase);
    if (phase == Phase.CANCEL && (branch != null || compensatedSteps.contains(base))) {
      present.removeIf(each -> each.equals(branch));
      compensatedSteps.add(base);
      return true;
    }
    if (branch != null && !hasPerformed(branch)) {
      perform(branch);
    }
    return branch != null;
  }
}
