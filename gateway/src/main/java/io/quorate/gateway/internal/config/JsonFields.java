package io.quorate.gateway.internal.config;

import io.quorate.gateway.internal.json.JsonSettings;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Reads the {@code json} section. */
final class JsonFields {
  private JsonFields() {}

  /** Returns a function that applies the section's options to the settings of the known types. */
  static UnaryOperator<JsonSettings> read(YamlValue value) {
    Map<String, YamlValue> fields =
        value.fields(
            "ignore_unknown", "ignore_parameters", "write_defaults", "proto_names", "update_mask");
    Predicate<String> isOn =
        name -> fields.containsKey(name) && GuardFields.yesOrNo(fields.get(name));
    YamlValue parameters = fields.get("ignore_parameters");
    Set<String> ignored =
        parameters == null
            ? Set.of()
            : parameters.items().stream().map(YamlValue::text).collect(Collectors.toSet());
    boolean ignoresUnknown = isOn.test("ignore_unknown");
    boolean writesDefaults = isOn.test("write_defaults");
    boolean usesProtoNames = isOn.test("proto_names");
    boolean infersUpdateMask = isOn.test("update_mask");
    return types ->
        types.with(ignoresUnknown, ignored, writesDefaults, usesProtoNames, infersUpdateMask);
  }
}
