package io.quorate.saga;

import io.quorate.core.internal.tx.call.CallbackFailures;
import io.quorate.core.internal.tx.stored.StoredTags;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The functions that compute a saga's tags from its input, by tag name. */
record SagaTags<I>(Map<String, Function<? super I, ? extends @Nullable Object>> functions) {

  SagaTags {
    functions = Map.copyOf(functions);
  }

  boolean isEmpty() {
    return functions.isEmpty();
  }

  /** Returns the validated tags that have a value. */
  Map<String, String> of(I input) {
    if (isEmpty()) {
      return Map.of();
    }
    Map<String, String> tags = new TreeMap<>();
    for (var tag : functions.entrySet()) {
      String text;
      try {
        Object value = tag.getValue().apply(input);
        text = value == null ? "" : value.toString();
      } catch (Throwable raw) {
        Throwable failed = CallbackFailures.printable(raw);
        throw new IllegalArgumentException(
            "tag %s: its function threw %s".formatted(tag.getKey(), failed), failed);
      }
      if (!text.isEmpty()) {
        tags.put(tag.getKey(), StoredTags.requireValue(tag.getKey(), text));
      }
    }
    return tags;
  }
}
