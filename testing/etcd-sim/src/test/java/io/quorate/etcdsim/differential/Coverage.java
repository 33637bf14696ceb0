package io.quorate.etcdsim.differential;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Counts how often the generated requests set each field, and how often each outcome occurred. */
final class Coverage {
  private final Map<String, Integer> counts = new TreeMap<>();

  void add(Message request) {
    request
        .getAllFields()
        .forEach((field, value) -> {
          count(field.getFullName());
          Collection<?> all = value instanceof Collection<?> many ? many : List.of(value);
          for (Object each : all) {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
              add((Message) each);
            } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
              count(field.getFullName() + "=" + each);
            }
          }
        });
  }

  void recordOutcome(String method, Object result) {
    count(method + " -> " + (result instanceof Message ? "OK" : result));
  }

  private void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  /** Returns the fields of a request type that were set fewer than {@code times} times. */
  List<String> rareFields(Message request, int times) {
    return request.getDescriptorForType().getFields().stream()
        .map(FieldDescriptor::getFullName)
        .filter(name -> counts.getOrDefault(name, 0) < times)
        .toList();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    counts.forEach(
        (what, count) -> text.append(String.format(Locale.ROOT, "%,9d %s%n", count, what)));
    return text.toString();
  }
}
