package io.quorate.resilience;

import static java.util.Objects.requireNonNull;

import io.quorate.resilience.internal.DurationText;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Parses and formats a {@link PolicyConfig} as one {@code name=value} pair per record component.
 */
final class PolicyText {

  /** Other names of three settings, which occur in policies that are stored in etcd. */
  private static final Map<String, String> STORED_NAMES =
      Map.of("backoff", "pauseFirst", "backoffMax", "pauseMax", "retryBudget", "retryShare");

  private PolicyText() {}

  static PolicyConfig parse(String text) {
    Map<String, String> given = settings(text);
    PolicyConfig defaults = PolicyConfig.defaults();
    Map<String, Object> values = new LinkedHashMap<>();
    for (RecordComponent each : PolicyConfig.class.getRecordComponents()) {
      String name = nameUsed(each.getName(), given);
      String value = given.remove(name);
      values.put(
          each.getName(),
          value == null ? defaultValue(each, values, defaults) : read(name, each.getType(), value));
    }
    if (!given.isEmpty()) {
      throw new IllegalArgumentException(
          "%s: no such setting (expected: one of %s)"
              .formatted(given.keySet().iterator().next(), values.keySet()));
    }
    return create(values);
  }

  /** Returns the name under which to look up a setting. */
  private static String nameUsed(String name, Map<String, String> given) {
    String stored = STORED_NAMES.get(name);
    if (stored == null || !given.containsKey(stored)) {
      return name;
    }
    if (given.containsKey(name)) {
      throw new IllegalArgumentException(
          "%s: '%s' is set together with %s, which replaces it (expected: only %3$s)"
              .formatted(stored, given.get(stored), name));
    }
    return stored;
  }

  private static Map<String, String> settings(String text) {
    Map<String, String> given = new LinkedHashMap<>();
    for (String line : text.replace("\uFEFF", "").split("\\R")) {
      for (String part : line.replaceFirst("#.*", "").split("[,;]")) {
        String setting = part.strip();
        int equals = setting.indexOf('=');
        if (setting.isEmpty()) {
          continue;
        }
        if (equals < 1) {
          throw new IllegalArgumentException("'%s' (expected: NAME = VALUE)".formatted(setting));
        }
        String name = setting.substring(0, equals).strip();
        if (given.put(name, setting.substring(equals + 1).strip()) != null) {
          throw new IllegalArgumentException(name + ": given twice (expected: each setting once)");
        }
      }
    }
    return given;
  }

  /** Returns the default of an omitted setting, which may be the value of an earlier setting. */
  private static Object defaultValue(
      RecordComponent component, Map<String, Object> before, PolicyConfig defaults) {
    return switch (component.getName()) {
      case "attemptTimeout" -> requireNonNull(before.get("timeout"));
      case "slowAfter" -> requireNonNull(before.get("attemptTimeout"));
      default -> value(component, defaults);
    };
  }

  private static Object read(String name, Class<?> type, String value) {
    try {
      if (type == Duration.class) {
        return DurationText.parse(value).orElseThrow(NumberFormatException::new);
      } else if (type == int.class) {
        return Integer.valueOf(value.replace("_", ""));
      } else if (type == double.class) {
        return value.endsWith("%")
            ? Double.parseDouble(value.substring(0, value.length() - 1)) / 100
            : Double.parseDouble(value);
      }
      return Arrays.stream(value.split("\\s+"))
          .filter(part -> !part.isEmpty())
          .collect(Collectors.toSet());
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "%s: '%s' (expected: %s)"
              .formatted(
                  name,
                  value,
                  type == Duration.class
                      ? DurationText.EXPECTED
                      : type == int.class
                          ? "a whole number"
                          : "a number or a percentage such as 20%"));
    }
  }

  private static PolicyConfig create(Map<String, Object> values) {
    RecordComponent[] components = PolicyConfig.class.getRecordComponents();
    Class<?>[] types =
        Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
    try {
      return PolicyConfig.class
          .getDeclaredConstructor(types)
          .newInstance(values.values().toArray());
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof IllegalArgumentException invalid) {
        throw invalid;
      }
      throw new IllegalStateException(e);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Object value(RecordComponent component, PolicyConfig config) {
    try {
      return component.getAccessor().invoke(config);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  static String of(PolicyConfig config) {
    return Arrays.stream(PolicyConfig.class.getRecordComponents())
        .map(each -> each.getName() + "=" + write(value(each, config)))
        .collect(Collectors.joining(", "));
  }

  private static String write(Object value) {
    return switch (value) {
      case Duration duration -> of(duration);
      case Double number -> of(number);
      case Set<?> set ->
          String.join(" ", new TreeSet<>(set.stream().map(String::valueOf).toList()));
      default -> value.toString();
    };
  }

  static String of(double value) {
    return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
  }

  static String of(Duration value) {
    double millis = value.toNanos() / 1e6;
    return millis % 1000 == 0 ? of(millis / 1000) + "s" : of(millis) + "ms";
  }
}
