package io.quorate.testkit.linearizability;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Derives smaller histories of one partition in ways that preserve linearizability, so that a
 * violation in an excerpt proves a violation in the whole history. {@link Linearizability#shrink}
 * explains each reduction. Not thread-safe.
 */
final class Excerpts {
  private final Model<?> model;
  private final IdentityHashMap<Operation, Operation> originals = new IdentityHashMap<>();

  Excerpts(Model<?> model) {
    this.model = model;
  }

  /**
   * Returns the history up to a point in time. Operations in flight at that time get an unknown
   * outcome.
   */
  List<Operation> until(List<Operation> operations, long nanos) {
    List<Operation> part = new ArrayList<>();
    for (Operation each : operations) {
      if (each.startNanos() <= nanos) {
        part.add(Lanes.end(each) > nanos ? withUnknownOutcome(each) : each);
      }
    }
    return part;
  }

  /** Removes the given reads, and changes the outcome of the given writes to unknown. */
  List<Operation> without(List<Operation> operations, Collection<Operation> some) {
    Set<Operation> out = Collections.newSetFromMap(new IdentityHashMap<>());
    out.addAll(some);
    List<Operation> part = new ArrayList<>();
    for (Operation each : operations) {
      if (!out.contains(each)) {
        part.add(each);
      } else if (!model.isReadOnly(each)) {
        part.add(withUnknownOutcome(each));
      }
    }
    return part;
  }

  /**
   * Returns the successful writes that depend on no other write, and at which an excerpt can
   * therefore start.
   */
  List<Operation> beginnings(List<Operation> operations) {
    List<Operation> writes = operations.stream().filter(each -> !model.isReadOnly(each)).toList();
    return writes.stream()
        .filter(write ->
            !write.isUnknown() && writes.stream().noneMatch(each -> model.mayDependOn(write, each)))
        .toList();
  }

  /**
   * Returns the history from one of its {@link #beginnings} onwards. Earlier operations and
   * concurrent reads are dropped, and concurrent writes get an unknown outcome.
   *
   * <p>In any linearization of the whole history, all remaining known operations follow {@code
   * beginning}. Its effect does not depend on the earlier state, so the suffix that starts with it
   * linearizes the excerpt.
   */
  List<Operation> from(List<Operation> operations, Operation beginning) {
    List<Operation> part = new ArrayList<>();
    // Compared by index, because a history may contain equal operations.
    int at = operations.indexOf(beginning);
    for (int i = 0; i < operations.size(); i++) {
      Operation each = operations.get(i);
      if (i == at || each.startNanos() > Lanes.end(beginning)) {
        part.add(each);
      } else if (Lanes.end(each) >= beginning.startNanos() && !model.isReadOnly(each)) {
        part.add(withUnknownOutcome(each));
      }
    }
    return part;
  }

  /** Restores the recorded outcomes. This only adds constraints, so a violation remains one. */
  List<Operation> recorded(List<Operation> operations) {
    return operations.stream().map(each -> originals.getOrDefault(each, each)).toList();
  }

  private Operation withUnknownOutcome(Operation operation) {
    if (operation.isUnknown()) {
      return operation;
    }
    Operation unknown = operation.asUnknown();
    originals.put(unknown, operation);
    return unknown;
  }
}
