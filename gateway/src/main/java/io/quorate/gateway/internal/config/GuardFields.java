package io.quorate.gateway.internal.config;

import io.grpc.Metadata;
import io.quorate.gateway.internal.call.HeaderRules;
import io.quorate.gateway.internal.guard.Caller;
import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.guard.ClaimHeaders;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.gateway.internal.guard.Rate;
import io.quorate.gateway.internal.guard.TokenIssuer;
import io.quorate.gateway.internal.http.ProxyHeaders;
import io.quorate.gateway.internal.proxy.HttpRoute;
import io.quorate.resilience.Importance;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Parses the configuration of authentication, scopes and rate limits. */
final class GuardFields {
  /** The fields of a route or rule. */
  static final List<String> NAMES =
      List.of("public", "scopes", "limit", "importance", "transactions");

  private GuardFields() {}

  static Callers callers(YamlValue value) {
    YamlFields fields = value.fields("tokens", "keys", "cookie", "claims");
    Map<String, Caller> owners = new HashMap<>();
    for (YamlValue each : fields.items("keys")) {
      YamlFields key = each.fields("name", "sha256", "scopes");
      String hash = key.required("sha256").parse(GuardFields::sha256);
      String name = "key:" + key.required("name").text();
      if (owners.put(hash, new Caller(name, Set.copyOf(scopes(key)))) != null) {
        throw each.problem("the same key twice", "a different key for each name");
      }
    }
    List<TokenIssuer> issuers = issuers(fields.items("tokens"));
    for (String name : List.of("cookie", "claims")) {
      if (issuers.isEmpty() && fields.has(name)) {
        throw fields
            .required(name)
            .problem(name + " without tokens", "an issuer under callers.tokens");
      }
    }
    return new Callers(
        true,
        issuers,
        Map.copyOf(owners),
        fields
            .optional("cookie")
            .map(each -> each.matching("[\\w!#$%&'*+.^`|~-]+", "the name of a cookie")),
        fields
            .optional("claims")
            .map(each -> new ClaimHeaders(each.entries(GuardFields::claimHeader, claim -> claim)))
            .orElse(ClaimHeaders.NONE));
  }

  private static Metadata.Key<String> claimHeader(String text) {
    String name = text.toLowerCase(Locale.ROOT);
    if (!name.matches("[a-z0-9-]+")
        || FeatureFields.RESERVED.contains(name)
        || ProxyHeaders.includes(HttpRoute.headerName(name))) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: a header with no other purpose, in letters, digits and hyphens, such as x-user-email)"
              .formatted(text));
    }
    return HeaderRules.key(name);
  }

  private static String sha256(String text) {
    if (!text.matches("[0-9A-Fa-f]{64}")) {
      // The text may be the key itself.
      throw new IllegalArgumentException(
          "\"***\" (expected: the SHA-256 of a key, 64 hexadecimal digits)");
    }
    return text.toLowerCase(Locale.ROOT);
  }

  private static List<TokenIssuer> issuers(List<YamlValue> values) {
    Map<String, TokenIssuer> issuers = new LinkedHashMap<>();
    for (YamlValue value : values) {
      YamlFields fields = value.fields("issuer", "audience", "keys");
      YamlValue keys = fields.required("keys");
      YamlValue name = fields.required("issuer");
      List<YamlValue> audience = fields.required("audience").someItems("at least one audience");
      if (values.size() > 1 && name.text().contains(TokenIssuer.SEPARATOR)) {
        throw name.wrong("no " + TokenIssuer.SEPARATOR + " if there are several issuers");
      }
      TokenIssuer issuer =
          new TokenIssuer(
              name.text(),
              Set.copyOf(audience.stream().map(YamlValue::text).toList()),
              keys.text().matches("https?://.*") ? keys.text() : keys.path().toString());
      if (issuers.put(issuer.name(), issuer) != null) {
        throw name.wrong("each issuer once; audience may be a list");
      }
    }
    return List.copyOf(issuers.values());
  }

  private static List<String> scopes(YamlFields fields) {
    for (YamlValue each : fields.items("scopes")) {
      // RFC 6749 §3.3; this also makes a scope safe to quote in WWW-Authenticate.
      each.matching(
          "[!#-\\[\\]-~]+", "one scope: printable ASCII without spaces, quotes or backslashes");
    }
    return fields.items("scopes").stream().map(YamlValue::text).distinct().toList();
  }

  /**
   * Reads the rules of a route.
   *
   * @param name unique among all routes and their rules
   */
  static GuardRules rules(String name, YamlFields fields, Callers callers) {
    return within(GuardRules.closed(name, callers), name, fields);
  }

  /**
   * Reads the rules for one method or path. What it does not set is inherited from its route, and
   * an inherited limit shares the route's token buckets.
   *
   * @param name unique among all routes and their rules
   */
  static GuardRules within(GuardRules route, String name, YamlFields fields) {
    List<String> scopes = scopes(fields);
    boolean isPublic = fields.flag("public", route.isPublic() && scopes.isEmpty());
    if (!scopes.isEmpty()) {
      YamlValue own = fields.required("scopes");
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
        !fields.has("scopes") && !isPublic ? route.scopes() : scopes,
        fields
            .optional("limit")
            .map(each -> new GuardRules.Limit(name, each.parse(Rate::parse)))
            .or(route::limit),
        fields.optional("importance").map(GuardFields::importance).or(route::importance),
        admitsTransactions(route, isPublic, fields));
  }

  /** A public rule does not inherit the option, because its callers are not authenticated. */
  private static boolean admitsTransactions(GuardRules route, boolean isPublic, YamlFields fields) {
    if (!fields.flag("transactions", route.admitsTransactions() && !isPublic)) {
      return false;
    }
    if (!route.callers().areRequired()) {
      throw fields
          .required("transactions")
          .problem("true without callers", "callers: tokens or keys");
    }
    if (isPublic) {
      throw fields.required("transactions").problem("true on a public route", "public: false");
    }
    return true;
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
