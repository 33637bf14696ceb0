package io.quorate.gateway.internal.config;

import io.quorate.gateway.internal.builtin.BuiltinServices;
import io.quorate.gateway.internal.call.HeaderRules;
import io.quorate.gateway.internal.edge.Features;
import io.quorate.gateway.internal.guard.Callers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the keys {@code gzip}, {@code request_id} and {@code grpc}. */
final class FeatureFields {
  /** An id in one of these would replace credentials or trace context, or write them to the log. */
  private static final Set<String> RESERVED =
      Set.of("authorization", "cookie", "set-cookie", "x-api-key", "traceparent", "tracestate");

  private FeatureFields() {}

  static Features read(Map<String, YamlValue> fields) {
    return new Features(
        isOn(fields.get("gzip")),
        Optional.ofNullable(fields.get("request_id")).map(FeatureFields::idHeader));
  }

  private static boolean isOn(@Nullable YamlValue value) {
    return value != null && GuardFields.yesOrNo(value);
  }

  private static String idHeader(YamlValue value) {
    String name = value.parse(HeaderRules::key).name();
    if (RESERVED.contains(name) || name.equals("true") || name.equals("false")) {
      throw value.wrong("the name of a header with no other purpose, such as x-request-id");
    }
    return name;
  }

  /** Reads {@code grpc}; {@code routed} holds the names of the file's services. */
  static BuiltinServices.Config builtin(
      @Nullable YamlValue value, Set<String> routed, Callers callers) {
    if (value == null) {
      return BuiltinServices.Config.NONE;
    }
    Map<String, YamlValue> fields = value.fields("health", "reflection");
    return new BuiltinServices.Config(
        isOn(fields.get("health"), List.of(BuiltinServices.HEALTH), routed),
        isOn(fields.get("reflection"), BuiltinServices.REFLECTION, routed)
            ? Optional.of(
                GuardFields.rules(BuiltinServices.REFLECTION.getFirst(), Map.of(), callers))
            : Optional.empty());
  }

  private static boolean isOn(@Nullable YamlValue value, List<String> names, Set<String> routed) {
    if (value == null || !isOn(value)) {
      return false;
    }
    for (String name : names) {
      if (routed.contains(name)) {
        throw value.wrong("false, because services has a route for " + name);
      }
    }
    return true;
  }
}
