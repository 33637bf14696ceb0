package io.quorate.testkit.linearizability;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one partition, sorted by invocation time and split by whether their outcome is
 * known. Immutable after construction.
 *
 * <p>Operations that cannot affect the verdict are omitted: failed ones, reads with an unknown
 * outcome, and unknown writes on which no later or concurrent operation may depend ({@link
 * Model#mayDependOn}).
 */
final class Timeline {
  private static final Comparator<Operation> BY_INVOCATION =
      Comparator.comparingLong(Operation::startNanos)
          .thenComparingLong(each -> each.endNanos() == null ? Long.MAX_VALUE : each.endNanos())
          .thenComparing(Operation::toString);

  /** The operations with a known outcome. */
  final Operation[] known;

  /** The invocation time of each known operation, ascending. */
  final long[] knownStart;

  /** The return time of each known operation. */
  final long[] knownEnd;

  /** Whether each known operation is read-only. */
  final boolean[] isReadOnly;

  /** The operations with an unknown outcome. */
  final Operation[] unknown;

  /** The invocation time of each unknown operation, ascending. */
  final long[] unknownStart;

  /**
   * For each unknown operation, the last known one that may depend on it, directly or transitively.
   */
  final int[] neededUntil;

  /** For each unknown operation, the previous one with the same key, name and arguments, or -1. */
  final int[] previousIdentical;

  private Timeline(
      Model<?> model, List<Operation> known, List<Operation> unknown, int[] neededUntil) {
    this.known = known.toArray(Operation[]::new);
    this.unknown = unknown.toArray(Operation[]::new);
    this.neededUntil = neededUntil;
    knownStart = known.stream().mapToLong(Operation::startNanos).toArray();
    knownEnd = known.stream().mapToLong(Timeline::end).toArray();
    isReadOnly = new boolean[known.size()];
    for (int i = 0; i < isReadOnly.length; i++) {
      isReadOnly[i] = model.isReadOnly(known.get(i));
    }
    unknownStart = unknown.stream().mapToLong(Operation::startNanos).toArray();
    previousIdentical = findPreviousIdentical(unknown);
  }

  /** The timeline of {@code operations}, all of one partition. */
  static Timeline of(Model<?> model, List<Operation> operations) {
    List<Operation> known = new ArrayList<>();
    List<Operation> unknown = new ArrayList<>();
    for (Operation each : operations) {
      switch (each.outcome()) {
        case OK -> known.add(each);
        case FAILED -> {}
        case UNKNOWN -> {
          if (!model.isReadOnly(each)) {
            unknown.add(each);
          }
        }
      }
    }
    known.sort(BY_INVOCATION);
    unknown.sort(BY_INVOCATION);
    int[] needed = neededUntil(model, known, unknown);
    List<Operation> kept = new ArrayList<>();
    int[] keptNeeded = new int[unknown.size()];
    for (int q = 0; q < unknown.size(); q++) {
      if (needed[q] >= 0) {
        keptNeeded[kept.size()] = needed[q];
        kept.add(unknown.get(q));
      }
    }
    return new Timeline(model, known, kept, Arrays.copyOf(keptNeeded, kept.size()));
  }

  private static int[] neededUntil(Model<?> model, List<Operation> known, List<Operation> unknown) {
    int[] needed = new int[unknown.size()];
    for (int q = 0; q < needed.length; q++) {
      Operation from = unknown.get(q);
      int i = known.size() - 1;
      while (i >= 0
          && (end(known.get(i)) < from.startNanos() || !model.mayDependOn(known.get(i), from))) {
        i--;
      }
      needed[q] = i;
    }
    boolean grew = true;
    while (grew) {
      grew = false;
      for (int q = 0; q < needed.length; q++) {
        for (int r = 0; r < needed.length; r++) {
          if (needed[r] > needed[q] && model.mayDependOn(unknown.get(r), unknown.get(q))) {
            needed[q] = needed[r];
            grew = true;
          }
        }
      }
    }
    return needed;
  }

  private static int[] findPreviousIdentical(List<Operation> unknown) {
    record Effect(String key, String op, @Nullable Object argument, @Nullable Object expected) {}
    Map<Effect, Integer> last = new HashMap<>();
    int[] previousIdentical = new int[unknown.size()];
    for (int q = 0; q < previousIdentical.length; q++) {
      Operation each = unknown.get(q);
      Integer before =
          last.put(new Effect(each.key(), each.op(), each.argument(), each.expected()), q);
      previousIdentical[q] = before == null ? -1 : before;
    }
    return previousIdentical;
  }

  private static long end(Operation known) {
    Long end = known.endNanos();
    return end == null ? Long.MAX_VALUE : end;
  }

  /** Returns all retained operations, sorted by invocation time. */
  List<Operation> operations() {
    List<Operation> all = new ArrayList<>(Arrays.asList(known));
    all.addAll(Arrays.asList(unknown));
    all.sort(BY_INVOCATION);
    return all;
  }
}
