package io.quorate.sagasim;

import io.quorate.core.tx.TxId;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects memory leaks by searching the objects reachable from the coordinators for the IDs of
 * finished transactions.
 */
record HeapSearch(Set<TxId> ids) {
  private record Step(Object value, String name, @Nullable Step from) {
    String path() {
      return from == null ? name : from.path() + name;
    }
  }

  /** The fields that can hold an object. Those of the JDK and of the simulator are not followed. */
  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          if (!type.getName().matches("io\\.quorate\\.(core|saga|tcc|twopc)\\..*")) {
            return List.of();
          }
          List<Field> fields =
              Stream.of(type.getDeclaredFields())
                  .filter(field ->
                      !Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive())
                  .toList();
          fields.forEach(field -> field.setAccessible(true));
          return fields;
        }
      };

  /** Returns the path of fields that leads to one of the IDs, if there is one. */
  Optional<String> find(List<?> roots) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Step> open = new ArrayDeque<>(List.of(new Step(roots, "coordinator", null)));
    for (Step step = open.poll(); step != null; step = open.poll()) {
      if (step.value() instanceof TxId tx && ids.contains(tx)) {
        return Optional.of(tx + " has ended, but is still referenced by " + step.path());
      }
      if (seen.add(step.value())) {
        follow(step, open);
      }
    }
    return Optional.empty();
  }

  private static void follow(Step step, Deque<Step> open) {
    Stream<?> elements =
        switch (step.value()) {
          case Map<?, ?> map -> Stream.of(map.keySet(), map.values());
          case Collection<?> collection -> collection.stream();
          case Object[] array -> Stream.of(array);
          default -> Stream.empty();
        };
    elements.filter(Objects::nonNull).forEach(each -> open.add(new Step(each, "", step)));
    for (Field field : FIELDS.get(step.value().getClass())) {
      try {
        Object value = field.get(step.value());
        if (value != null) {
          open.add(new Step(value, "." + field.getName(), step));
        }
      } catch (IllegalAccessException impossible) {
        throw new LinkageError(field + " was made accessible", impossible);
      }
    }
  }
}
