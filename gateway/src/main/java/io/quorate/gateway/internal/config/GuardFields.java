package io.quorate.gateway.internal.config;

import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.gateway.internal.guard.Rate;
import io.quorate.gateway.internal.guard.TokenIssuer;
import io.quorate.resilience.Importance;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** What a file says about who may call. */
final class GuardFields {
  /** Those of a service. */
  static final List<String> NAMES = List.of("public", "limit", "importance");

  private GuardFields() {}

  static Callers callers(YamlValue value) {
    Map<String, YamlValue> fields = value.fields("tokens", "keys");
    Map<String, String> names = new HashMap<>();
    YamlValue keys = fields.get("keys");
    if (keys != null) {
      for (YamlValue each : keys.items()) {
        Map<String, YamlValue> key = each.fields("name", "sha256");
        String hash = each.required(key, "sha256").parse(GuardFields::sha256);
        if (names.put(hash, each.required(key, "name").text()) != null) {
          throw each.problem("the same key twice", "a key for each name");
        }
      }
    }
    return new Callers(
        true,
        Optional.ofNullable(fields.get("tokens")).map(GuardFields::issuer),
        Map.copyOf(names));
  }

  private static String sha256(String text) {
    if (!text.matches("[0-9A-Fa-f]{64}")) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: the SHA-256 of a key, 64 hexadecimal digits)".formatted(text));
    }
    return text.toLowerCase(Locale.ROOT);
  }

  private static TokenIssuer issuer(YamlValue value) {
    Map<String, YamlValue> fields = value.fields("issuer", "audience", "keys");
    YamlValue keys = value.required(fields, "keys");
    return new TokenIssuer(
        value.required(fields, "issuer").text(),
        value.required(fields, "audience").text(),
        keys.text().matches("https?://.*") ? keys.text() : keys.path().toString());
  }

  static GuardRules rules(String service, Map<String, YamlValue> fields, Callers callers) {
    return new GuardRules(
        service,
        callers,
        Optional.ofNullable(fields.get("public")).map(GuardFields::yesOrNo).orElse(false),
        Optional.ofNullable(fields.get("limit")).map(each -> each.parse(Rate::parse)),
        Optional.ofNullable(fields.get("importance")).map(GuardFields::importance));
  }

  /**
   * Reads the rules for one method or path; what it does not set is inherited from its route.
   *
   * @param name unique among all routes and their rules
   */
  static GuardRules within(GuardRules route, String name, Map<String, YamlValue> fields) {
    GuardRules own = rules(name, fields, route.callers());
    return new GuardRules(
        name,
        route.callers(),
        fields.containsKey("public") ? own.isPublic() : route.isPublic(),
        own.limit().or(route::limit),
        own.importance().or(route::importance));
  }

  static boolean yesOrNo(YamlValue value) {
    return switch (value.text()) {
      case "true" -> true;
      case "false" -> false;
      default -> throw value.wrong("true or false");
    };
  }

  private static Importance importance(YamlValue value) {
    for (Importance each : Importance.values()) {
      if (each.name().toLowerCase(Locale.ROOT).equals(value.text())) {
        return each;
      }
    }
    throw value.wrong("critical, normal or sheddable");
  }
}
