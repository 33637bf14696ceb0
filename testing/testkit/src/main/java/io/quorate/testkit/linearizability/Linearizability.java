package io.quorate.testkit.linearizability;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.testkit.linearizability.Verdict.Limit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * A linearizability checker (Herlihy, Wing: <i>Linearizability: a correctness condition for
 * concurrent objects</i>, TOPLAS 1990).
 *
 * <p>A history is linearizable if its operations can be arranged in a single order in which the
 * model produces every recorded result, and no operation precedes one that had returned before it
 * was invoked. Operations with an unknown outcome may be placed anywhere after their invocation, or
 * omitted. Failed operations are omitted.
 *
 * <p>The checker uses the search of Wing and Gong (<i>Testing and verifying concurrent objects</i>,
 * 1993) with Lowe's memoization (<i>Testing for linearizability</i>, 2017), one partition at a time
 * (Horn, Kroening: <i>Faster linearizability checking via P-compositionality</i>, 2015). Because
 * the problem is NP-complete (Gibbons, Korach 1997), the search is bounded and reports when it
 * reaches a limit. It is deterministic: the same history always yields the same verdict in the same
 * number of steps.
 *
 * <p>Instances are immutable and thread-safe.
 *
 * @param <S> the state of the model
 */
public final class Linearizability<S> {

  /** The default for {@link #configurationsMax}: {@value}. */
  public static final int CONFIGURATIONS_MAX = 1_000_000;

  /** The default for {@link #stepsMax}: {@value}. */
  public static final long STEPS_MAX = 200_000_000;

  private final Model<S> model;
  private final int configurationsMax;
  private final long stepsMax;

  private Linearizability(Model<S> model, int configurationsMax, long stepsMax) {
    this.model = model;
    this.configurationsMax = configurationsMax;
    this.stepsMax = stepsMax;
  }

  /** Creates a checker for {@code model} with the default limits. */
  public static <S> Linearizability<S> of(Model<S> model) {
    return new Linearizability<>(requireNonNull(model, "model"), CONFIGURATIONS_MAX, STEPS_MAX);
  }

  /**
   * Returns a copy with a limit on the configurations (search states) kept in memory while one
   * partition is searched. The default is {@value #CONFIGURATIONS_MAX}; the value must be at least
   * 1. Each takes about 200 bytes, or more if hundreds of operations overlap, and is released when
   * the partition is done.
   */
  public Linearizability<S> configurationsMax(int configurationsMax) {
    Require.atLeast("configurationsMax", configurationsMax, 1);
    return new Linearizability<>(model, configurationsMax, stepsMax);
  }

  /**
   * Returns a copy with a limit on the search steps per partition, where a step is one evaluation
   * of the model or one comparison of two configurations. The default is {@value #STEPS_MAX}, which
   * takes from seconds to a minute; the value must be at least 1.
   */
  public Linearizability<S> stepsMax(long stepsMax) {
    Require.atLeast("stepsMax", stepsMax, 1);
    return new Linearizability<>(model, configurationsMax, stepsMax);
  }

  Model<S> model() {
    return model;
  }

  /** Returns the step limit per partition. */
  long stepsMax() {
    return stepsMax;
  }

  /**
   * Checks whether a history is linearizable. Partitions are searched in order of first appearance,
   * until one has no valid order. A violation in any partition determines the verdict, even if
   * earlier partitions were undecided.
   *
   * @throws IllegalArgumentException if the model does not support an operation; the message names
   *     the operation, the field, the value and the rule
   */
  public Verdict check(History history) {
    Map<String, Limit> reached = new HashMap<>();
    SequencedMap<String, List<Operation>> orders = new LinkedHashMap<>();
    long steps = 0;
    for (Map.Entry<String, List<Operation>> part : partitions(history).entrySet()) {
      PartitionCheck<S> check = partition(part.getKey());
      PartitionCheck.Result result = check.run(part.getValue());
      steps += check.steps();
      switch (result) {
        case PartitionCheck.Result.Ordered ordered -> orders.put(part.getKey(), ordered.order());
        case PartitionCheck.Result.Open open -> reached.put(part.getKey(), open.limit());
        case PartitionCheck.Result.Violated violated -> {
          return violated.violation();
        }
      }
    }
    return reached.isEmpty()
        ? new Verdict.Linearizable(orders, steps)
        : new Verdict.Undecided(reached);
  }

  /** A check of one partition within the limits. */
  PartitionCheck<S> partition(String partition) {
    return new PartitionCheck<>(model, partition, configurationsMax, stepsMax);
  }

  private SequencedMap<String, List<Operation>> partitions(History history) {
    SequencedMap<String, List<Operation>> partitions = new LinkedHashMap<>();
    for (Operation each : history.operations()) {
      Optional<Objection> objection = model.objection(each);
      if (objection.isPresent()) {
        throw new IllegalArgumentException(each + ": " + objection.get());
      }
      partitions.computeIfAbsent(model.partition(each), key -> new ArrayList<>()).add(each);
    }
    return partitions;
  }

  /**
   * Shrinks a violation by removing operations that are not needed to demonstrate it, using at most
   * {@link #stepsMax} steps.
   *
   * <p>The result still proves the original violation, because operations are removed only in ways
   * that keep every linearizable history linearizable:
   *
   * <ul>
   *   <li>Everything after a point in time is removed, since a prefix of a linearizable history is
   *       linearizable.
   *   <li>Reads are removed.
   *   <li>Writes cannot simply be removed, because operations that observed them would then look
   *       like violations. Instead their outcome is changed to unknown, and they are removed once
   *       no remaining operation can depend on them.
   *   <li>Operations that returned before the invocation of a write that overwrites all earlier
   *       state are removed, provided that every other remaining operation with a known outcome was
   *       invoked after that write returned. The write itself remains as the first operation.
   * </ul>
   *
   * @return a violation of the same partition with fewer operations, or the given violation
   */
  public Verdict.Violation shrink(Verdict.Violation violation) {
    return new Shrinking<>(this, violation).run();
  }
}
