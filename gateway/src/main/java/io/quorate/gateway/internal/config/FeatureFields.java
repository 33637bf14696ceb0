package io.quorate.gateway.internal.config;

import io.quorate.gateway.internal.builtin.BuiltinServices;
import io.quorate.gateway.internal.call.HeaderRules;
import io.quorate.gateway.internal.edge.Features;
import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.gateway.internal.json.JsonSettings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Reads the keys {@code gzip}, {@code request_id}, {@code json} and {@code grpc}. */
final class FeatureFields {
  /**
   * Headers that must not be repurposed. Using one for the request ID would overwrite credentials
   * or trace context, or write them to the log.
   */
  static final Set<String> RESERVED =
      Set.of("authorization", "cookie", "set-cookie", "x-api-key", "traceparent", "tracestate");

  private FeatureFields() {}

  static Features read(YamlFields fields) {
    return new Features(
        fields.flag("gzip", false), fields.optional("request_id").map(FeatureFields::idHeader));
  }

  private static String idHeader(YamlValue value) {
    String name = value.parse(HeaderRules::key).name();
    if (RESERVED.contains(name) || name.equals("true") || name.equals("false")) {
      throw value.wrong("the name of a header with no other purpose, such as x-request-id");
    }
    return name;
  }

  /** Reads {@code grpc}; {@code routed} holds the names of the file's services. */
  static BuiltinServices.Config builtin(YamlFields file, Set<String> routed, Callers callers) {
    YamlFields fields = file.section("grpc", "health", "reflection");
    return new BuiltinServices.Config(
        isOn(fields, "health", List.of(BuiltinServices.HEALTH), routed),
        isOn(fields, "reflection", BuiltinServices.REFLECTION, routed)
            ? Optional.of(GuardRules.closed(BuiltinServices.REFLECTION.getFirst(), callers))
            : Optional.empty());
  }

  private static boolean isOn(
      YamlFields fields, String field, List<String> names, Set<String> routed) {
    if (!fields.flag(field, false)) {
      return false;
    }
    for (String name : names) {
      if (routed.contains(name)) {
        throw fields.required(field).wrong("false, because services has a route for " + name);
      }
    }
    return true;
  }

  /**
   * Returns a function that applies the options of {@code json} to the settings of the known types.
   */
  static UnaryOperator<JsonSettings> json(YamlFields file) {
    YamlFields fields =
        file.section(
            "json",
            "ignore_unknown",
            "ignore_parameters",
            "write_defaults",
            "proto_names",
            "update_mask");
    Set<String> ignored =
        fields.items("ignore_parameters").stream().map(YamlValue::text).collect(Collectors.toSet());
    boolean ignoresUnknown = fields.flag("ignore_unknown", false);
    boolean writesDefaults = fields.flag("write_defaults", false);
    boolean usesProtoNames = fields.flag("proto_names", false);
    boolean infersUpdateMask = fields.flag("update_mask", false);
    return types ->
        types.with(ignoresUnknown, ignored, writesDefaults, usesProtoNames, infersUpdateMask);
  }
}
