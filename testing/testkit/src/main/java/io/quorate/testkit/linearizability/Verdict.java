package io.quorate.testkit.linearizability;

import static java.util.stream.Collectors.joining;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/** The result of a linearizability check. Immutable. */
public sealed interface Verdict {

  /**
   * The history is linearizable.
   *
   * @param orders for each partition, in order of first invocation, an order that the model accepts
   *     and that respects real time. It contains every operation whose outcome is OK, and those
   *     with an unknown outcome that must have taken effect
   * @param steps the number of model evaluations, a measure of the work done
   */
  record Linearizable(SequencedMap<String, List<Operation>> orders, long steps) implements Verdict {
    /** Creates the verdict from copies of the orders. */
    public Linearizable {
      SequencedMap<String, List<Operation>> copy = new LinkedHashMap<>();
      orders.forEach((partition, order) -> copy.put(partition, List.copyOf(order)));
      orders = Collections.unmodifiableSequencedMap(copy);
    }
  }

  /**
   * The history is not linearizable, as proved by an exhaustive search.
   *
   * @param partition the partition, such as a key, whose operations have no valid order
   * @param operations the operations that prove the violation, in invocation order. Failed
   *     operations and irrelevant unknown ones are omitted, as are distant ones if searching a part
   *     of the history was enough
   * @param longest one or more of the longest orders found, all with the same number of known
   *     operations
   * @param steps the number of model evaluations for this partition
   */
  record Violation(String partition, List<Operation> operations, List<Prefix> longest, long steps)
      implements Verdict {
    /** Creates the verdict from copies of the lists. */
    public Violation {
      operations = List.copyOf(operations);
      longest = List.copyOf(longest);
      if (longest.isEmpty()) {
        throw new IllegalArgumentException("longest: [] (expected: at least one)");
      }
    }

    /**
     * Returns a human-readable description of the longest order and the operations that cannot
     * follow it.
     */
    @Override
    public String toString() {
      Prefix first = longest.getFirst();
      return "not linearizable at %s: of %d operations, only %d can be ordered; in the resulting state %s%s%s"
          .formatted(
              Values.shown(partition),
              operations.size(),
              first.order().size(),
              first.state(),
              " none of these can be next:",
              first.refused().stream().map(each -> "\n  " + each).collect(joining()));
    }
  }

  /**
   * The search reached a limit, so the history may or may not be linearizable.
   *
   * @param reached for each undecided partition, the limit that was reached; never empty
   */
  record Undecided(Map<String, Limit> reached) implements Verdict {
    /** Creates the verdict from a copy of the map. */
    public Undecided {
      reached = Collections.unmodifiableMap(new TreeMap<>(reached));
    }
  }

  /** The limits that can end a search early. */
  enum Limit {
    /** The memory limit, {@link Linearizability#configurationsMax}. */
    CONFIGURATIONS,
    /** The limit on work, {@link Linearizability#stepsMax}. */
    STEPS
  }
}
