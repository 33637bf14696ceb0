package io.quorate.saga;

import io.quorate.core.tx.codec.Codec;
import java.util.HashSet;
import java.util.Set;

/** Finds the steps for which the console offers no field, because they take no value. */
final class ValuelessSteps {
  private ValuelessSteps() {}

  /**
   * Returns such steps, and such options of a choice as {@code step/option}.
   *
   * @param stored the saga's records, whose names the console shows
   * @param state the loaded saga, in which a migration may have renamed or removed steps
   */
  static Set<String> of(SagaLedger stored, SagaState<?> state) {
    SagaShape<?> shape = state.definition().shape();
    Set<String> names = new HashSet<>(Set.of(Step.ON_END));
    for (SagaFact.Outline outline : stored.began().outline()) {
      String current = state.currentName(outline.step());
      if (shape.has(current)) {
        Step<?, ?> step = shape.step(current);
        Choice choice = step.choice();
        if (step.codec() == Codec.nothing()) {
          names.add(outline.step());
        } else if (choice != null) {
          choice.valueless().forEach(option -> names.add(outline.step() + "/" + option));
        }
      }
    }
    return names;
  }
}
