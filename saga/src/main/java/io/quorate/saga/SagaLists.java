package io.quorate.saga;

import io.quorate.core.tx.Phase;
import java.util.HashMap;
import java.util.Map;

/**
 * Computes the items of {@code forEach} steps when the saga reaches them, and limits how many items
 * run in parallel. Each pass of {@link SagaPlan} over the steps uses a new instance.
 */
final class SagaLists<I> {
  private final SagaTransitionBuilder<I> builder;

  /** The number of items that count against the parallelism, by list. */
  private final Map<String, Integer> active = new HashMap<>();

  SagaLists(SagaTransitionBuilder<I> builder) {
    this.builder = builder;
  }

  /** Counts a step against the parallelism of its list, if it has one. */
  void count(Step<I, ?> step) {
    if (step.parallelism() > 1) {
      active.merge(ForEach.listOf(step), 1, Integer::sum);
    }
  }

  /** Returns whether the steps counted so far leave room for this one. */
  boolean admits(Step<I, ?> step) {
    return step.parallelism() == 1
        || active.getOrDefault(ForEach.listOf(step), 0) < step.parallelism();
  }

  boolean needsItems(Step<I, ?> step) {
    return step.role() == StepRole.FOR_EACH
        && builder.state().ledger().flow(step.name()).items() == null;
  }

  /** Records the items and adds their steps to the saga, or parks the list. */
  void compute(ForEach<I, ?> list) {
    SagaState<I> state = builder.state();
    String name = list.name();
    SagaFact.Items items;
    SagaDefinition<I> expanded;
    try {
      items = new SagaFact.Items(name, list.evaluate(state.contextOf(name), state.requireInput()));
      long bytes = items.items().stream().mapToLong(item -> item.length).sum();
      if (bytes > StepCalls.RESULT_BYTES_MAX) {
        throw new IllegalArgumentException(
            "items of %d bytes (expected: <= %d)".formatted(bytes, StepCalls.RESULT_BYTES_MAX));
      }
      expanded = state.definition().expanded(state.ledger().apply(items)::flow);
    } catch (RuntimeException failed) {
      // The warning precedes the cause, because a long reason is truncated.
      builder.park(
          name,
          Phase.TRY,
          0,
          "the list cannot be computed: no item has run, and TAKE_AS_DONE skips them all; cause: "
              + failed.getMessage());
      return;
    }
    builder.note(items);
    builder.note(new SagaFact.Expanded(name, expanded.shape().outline()));
    builder.useDefinition(expanded);
  }
}
