package io.quorate.testkit.linearizability;

import io.quorate.testkit.linearizability.Verdict.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Shrinks a violation using {@link Excerpts}. Each instance is used once.
 *
 * <p>It first trims the history to start at a write that overwrites all earlier state, and to end
 * as soon as the violation is evident. It then applies delta debugging to the reads and then to the
 * writes (ddmin: Zeller, Hildebrandt, <i>Simplifying and isolating failure-inducing input</i>,
 * 2002).
 */
final class Shrinking<S> {
  /** How many smaller histories are tried. */
  private static final int CHECKS_MAX = 1_000;

  /**
   * The step budget for a candidate, as a multiple of the steps that found the original violation.
   */
  private static final long EFFORT = 10;

  private static final long BUDGET_DIVISOR = 10;

  private final Linearizability<S> linearizability;
  private final Model<S> model;
  private final Violation given;
  private final Excerpts excerpts;
  private int checks;
  private long steps;
  private List<Operation> remaining;

  /**
   * The write at which the history was trimmed. It masks the removed operations, so it must be
   * kept.
   */
  private @Nullable Operation beginning;

  Shrinking(Linearizability<S> linearizability, Violation given) {
    this.linearizability = linearizability;
    this.model = linearizability.model();
    this.given = given;
    this.excerpts = new Excerpts(model);
    this.remaining = given.operations();
  }

  Violation run() {
    cutBeginning();
    cutEnd();
    cutBeginning();
    leaveOut(model::isReadOnly);
    cutBeginning();
    leaveOut(each -> !model.isReadOnly(each));
    leaveOut(each -> true);
    List<Operation> recorded = excerpts.recorded(remaining);
    return recorded.size() < given.operations().size()
            && linearizability.check(new History(recorded)) instanceof Violation smaller
        ? smaller
        : given;
  }

  /** Trims the history to its shortest violating prefix, by binary search over return times. */
  private void cutEnd() {
    long begun = beginning == null ? Long.MIN_VALUE : Lanes.end(beginning);
    long[] ends =
        remaining.stream()
            .filter(each -> !each.isUnknown())
            .mapToLong(Lanes::end)
            .filter(end -> end >= begun)
            .sorted()
            .distinct()
            .toArray();
    int low = 0;
    int high = ends.length - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (violation(excerpts.until(remaining, ends[middle])).isPresent()) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    adoptIfSmaller(excerpts.until(remaining, ends[high]));
  }

  /**
   * Trims the history to start at a late write, stepping back exponentially until the violation
   * remains.
   */
  private void cutBeginning() {
    List<Operation> writes = excerpts.beginnings(remaining);
    for (int back = 1; back <= writes.size(); back += Math.max(1, back / 2)) {
      Operation write = writes.get(writes.size() - back);
      if (adoptIfSmaller(excerpts.from(remaining, write))) {
        beginning = write;
        return;
      }
    }
  }

  private void leaveOut(Predicate<Operation> kind) {
    boolean shorter;
    int chunk = (int) remaining.stream().filter(kind).count();
    do {
      chunk = Math.max(1, (chunk + 1) / 2);
      shorter = false;
      List<Operation> ofKind =
          remaining.stream().filter(kind).filter(each -> !each.equals(beginning)).toList();
      for (int at = 0; at < ofKind.size(); at += chunk) {
        int end = Math.min(ofKind.size(), at + chunk);
        List<Operation> others = new ArrayList<>(ofKind.subList(0, at));
        others.addAll(ofKind.subList(end, ofKind.size()));
        shorter |=
            adoptIfSmaller(excerpts.without(remaining, others))
                || adoptIfSmaller(excerpts.without(remaining, ofKind.subList(at, end)));
      }
    } while (chunk > 1 || shorter);
  }

  /** Adopts a candidate if it is smaller and still a violation. */
  private boolean adoptIfSmaller(List<Operation> operations) {
    Optional<Violation> found = violation(operations);
    if (found.isEmpty() || found.get().operations().size() >= remaining.size()) {
      return false;
    }
    remaining = found.get().operations();
    return true;
  }

  private Optional<Violation> violation(List<Operation> operations) {
    long stepsLeft = linearizability.stepsMax() - steps;
    if (checks == CHECKS_MAX || stepsLeft < 1) {
      return Optional.empty();
    }
    checks++;
    // Limited to a fraction of the remaining budget, so that one hard candidate cannot exhaust it.
    long stepsMax =
        Math.min(1 + stepsLeft / BUDGET_DIVISOR, EFFORT * (given.steps() + operations.size()));
    PartitionCheck<S> check = linearizability.stepsMax(stepsMax).partition(given.partition());
    Optional<Violation> found = check.violation(operations);
    steps += check.steps();
    return found;
  }
}
