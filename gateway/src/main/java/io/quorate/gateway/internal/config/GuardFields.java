package io.quorate.gateway.internal.config;

import io.quorate.gateway.internal.guard.Caller;
import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.gateway.internal.guard.Rate;
import io.quorate.gateway.internal.guard.TokenIssuer;
import io.quorate.resilience.Importance;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the configuration of authentication, scopes and rate limits. */
final class GuardFields {
  /** The fields of a route or rule. */
  static final List<String> NAMES = List.of("public", "scopes", "limit", "importance");

  private GuardFields() {}

  static Callers callers(YamlValue value) {
    Map<String, YamlValue> fields = value.fields("tokens", "keys");
    Map<String, Caller> owners = new HashMap<>();
    for (YamlValue each : items(fields.get("keys"))) {
      Map<String, YamlValue> key = each.fields("name", "sha256", "scopes");
      String hash = each.required(key, "sha256").parse(GuardFields::sha256);
      String name = "key:" + each.required(key, "name").text();
      if (owners.put(hash, new Caller(name, Set.copyOf(scopes(key.get("scopes"))))) != null) {
        throw each.problem("the same key twice", "a key for each name");
      }
    }
    List<TokenIssuer> issuers = issuers(items(fields.get("tokens")));
    return new Callers(true, issuers, Map.copyOf(owners));
  }

  private static List<YamlValue> items(@Nullable YamlValue value) {
    return value == null ? List.of() : value.items();
  }

  private static String sha256(String text) {
    if (!text.matches("[0-9A-Fa-f]{64}")) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: the SHA-256 of a key, 64 hexadecimal digits)".formatted(text));
    }
    return text.toLowerCase(Locale.ROOT);
  }

  private static List<TokenIssuer> issuers(List<YamlValue> values) {
    Map<String, TokenIssuer> issuers = new LinkedHashMap<>();
    for (YamlValue value : values) {
      Map<String, YamlValue> fields = value.fields("issuer", "audience", "keys");
      YamlValue keys = value.required(fields, "keys");
      YamlValue name = value.required(fields, "issuer");
      YamlValue audience = value.required(fields, "audience");
      if (audience.items().isEmpty()) {
        throw audience.problem("an empty list", "at least one audience");
      }
      if (values.size() > 1 && name.text().contains(TokenIssuer.SEPARATOR)) {
        throw name.wrong("no " + TokenIssuer.SEPARATOR + " if there are several issuers");
      }
      TokenIssuer issuer =
          new TokenIssuer(
              name.text(),
              Set.copyOf(audience.items().stream().map(YamlValue::text).toList()),
              keys.text().matches("https?://.*") ? keys.text() : keys.path().toString());
      if (issuers.put(issuer.name(), issuer) != null) {
        throw name.wrong("each issuer once; audience may be a list");
      }
    }
    return List.copyOf(issuers.values());
  }

  private static List<String> scopes(@Nullable YamlValue value) {
    for (YamlValue each : items(value)) {
      // RFC 6749 §3.3; this also makes a scope safe to quote in WWW-Authenticate.
      if (!each.text().matches("[!#-\\[\\]-~]+")) {
        throw each.wrong("one scope: printable ASCII without spaces, quotes or backslashes");
      }
    }
    return items(value).stream().map(YamlValue::text).distinct().toList();
  }

  /**
   * Reads the rules of a route.
   *
   * @param name unique among all routes and their rules
   */
  static GuardRules rules(String name, Map<String, YamlValue> fields, Callers callers) {
    return within(
        new GuardRules(name, callers, false, List.of(), Optional.empty(), Optional.empty()),
        name,
        fields);
  }

  /**
   * Reads the rules for one method or path. What it does not set is inherited from its route, and
   * an inherited limit shares the route's token buckets.
   *
   * @param name unique among all routes and their rules
   */
  static GuardRules within(GuardRules route, String name, Map<String, YamlValue> fields) {
    YamlValue open = fields.get("public");
    YamlValue own = fields.get("scopes");
    List<String> scopes = scopes(own);
    boolean isPublic = open == null ? route.isPublic() && scopes.isEmpty() : yesOrNo(open);
    if (own != null && !scopes.isEmpty()) {
      if (isPublic) {
        throw own.problem("scopes with public: true", "only one of them");
      }
      if (!route.callers().areRequired()) {
        throw own.problem("scopes without callers", "callers: tokens or keys");
      }
    }
    return new GuardRules(
        name,
        route.callers(),
        isPublic,
        own == null && !isPublic ? route.scopes() : scopes,
        Optional.ofNullable(fields.get("limit"))
            .map(each -> new GuardRules.Limit(name, each.parse(Rate::parse)))
            .or(route::limit),
        Optional.ofNullable(fields.get("importance"))
            .map(GuardFields::importance)
            .or(route::importance));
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
