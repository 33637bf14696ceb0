package io.quorate.gateway.internal.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The fields of a YAML mapping, whose names {@link YamlValue#fields} has checked. */
record YamlFields(YamlValue mapping, Map<String, YamlValue> values) {
  boolean has(String name) {
    return values.containsKey(name);
  }

  Optional<YamlValue> optional(String name) {
    return Optional.ofNullable(values.get(name));
  }

  YamlValue required(String name) {
    return optional(name).orElseThrow(() -> mapping.problem("no " + name, name + ": …"));
  }

  Optional<String> text(String name) {
    return optional(name).map(YamlValue::text);
  }

  /** Parses a field if it is present; see {@link YamlValue#parse}. */
  <T> Optional<T> parse(String name, Function<String, T> parser) {
    return optional(name).map(value -> value.parse(parser));
  }

  /** Returns the elements of a list; none if the field is absent. */
  List<YamlValue> items(String name) {
    return optional(name).map(YamlValue::items).orElse(List.of());
  }

  /** Returns the fields of a nested mapping; none if it is absent. */
  YamlFields section(String name, String... known) {
    return has(name) ? required(name).fields(known) : new YamlFields(mapping, Map.of());
  }

  boolean flag(String name, boolean byDefault) {
    return switch (text(name).orElse(Boolean.toString(byDefault)).toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw required(name).wrong("true or false");
    };
  }

  void requireBothOrNone(String one, String other) {
    if (has(one) != has(other)) {
      throw mapping.problem(one + " or " + other + " alone", "both or none");
    }
  }
}
