package io.quorate.saga;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.CallbackFailures;
import io.quorate.core.tx.codec.Codec;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The definition of a {@link SagaBuilder#forEach}, from which each saga gets one step per item.
 *
 * @param <I> the saga's input type
 * @param <E> the item type
 */
record ForEach<I, E>(
    String name,
    Function<I, ? extends List<? extends E>> source,
    Codec<E> codec,
    Step<E, ?> template) {

  /** Returns the name of the step for an item. */
  static String itemName(String name, int index) {
    return name + Nesting.SEPARATOR + index;
  }

  /** Computes and encodes the items of a new saga. */
  List<byte[]> evaluate(I input) {
    try {
      List<? extends E> items = requireNonNull(source.apply(input), "null (expected: a list)");
      if (items.size() >= SagaShape.STEPS_MAX) {
        throw new IllegalArgumentException(
            "%d items (expected: at most %d steps in the saga)"
                .formatted(items.size(), SagaShape.STEPS_MAX));
      }
      return items.stream().map(codec::encode).toList();
    } catch (Throwable raw) {
      Throwable invalid = CallbackFailures.printable(raw);
      throw new IllegalArgumentException(
          "forEach %s: %s".formatted(name, invalid.getMessage()), invalid);
    }
  }

  ForEach<I, E> with(UnaryOperator<Step<?, ?>> change) {
    return new ForEach<>(name, source, codec, SagaShape.changed(template, change));
  }

  Step<I, ?> step(int index, byte[] item) {
    return template.bound(itemName(name, index), codec.decode(item));
  }
}
