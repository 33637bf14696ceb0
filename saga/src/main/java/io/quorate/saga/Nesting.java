package io.quorate.saga;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.TxId;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * How a saga runs as part of another one: its input is derived from the outer one's, and the names
 * of its steps get a prefix.
 *
 * @param <P> the outer saga's input
 * @param <I> the nested saga's input
 */
record Nesting<P, I>(String prefix, BiFunction<StepContext, P, I> mapper) {

  static final char SEPARATOR = '/';

  I input(StepContext outer, P outerInput) {
    return mapper.apply(outer, outerInput);
  }

  StepContext inside(StepContext outer) {
    NamedResults results = (NamedResults) outer;
    return new NamedResults() {
      @Override
      public TxId tx() {
        return outer.tx();
      }

      @Override
      public BranchRef branch() {
        return outer.branch();
      }

      @Override
      public String key() {
        return outer.key();
      }

      @Override
      public String actionKey() {
        return outer.actionKey();
      }

      @Override
      public boolean isRepeat() {
        return outer.isRepeat();
      }

      @Override
      public void markAlreadyUndone() {
        outer.markAlreadyUndone();
      }

      @Override
      public byte @Nullable [] stored(String name) {
        return results.stored(prefix + SEPARATOR + name);
      }

      @Override
      public Optional<String> undoReason() {
        return outer.undoReason();
      }
    };
  }

  /**
   * A context that looks up results by step name. Every context that the saga creates implements
   * it.
   */
  interface NamedResults extends StepContext {
    byte @Nullable [] stored(String name);

    @Override
    default <R> R result(Step<?, R> step) {
      byte[] result = stored(step.name());
      if (result == null) {
        throw new IllegalStateException(
            "step %s has no result; only the results of steps that completed before %s can be read"
                .formatted(step.name(), branch().branch()));
      }
      return step.codec().decode(result);
    }
  }
}
