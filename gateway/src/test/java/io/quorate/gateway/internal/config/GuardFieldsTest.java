package io.quorate.gateway.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.quorate.gateway.internal.guard.AccessControl;
import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.guard.ClaimHeaders;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.gateway.internal.guard.Guards;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.HandlerServer;
import io.quorate.gateway.internal.http.Head;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The access settings that a rule inherits from its route. */
@Timeout(300)
class GuardFieldsTest {
  private static final Callers CALLERS =
      new Callers(true, List.of(), Map.of(), Optional.empty(), ClaimHeaders.NONE);

  private final Guards guards = new Guards();
  private volatile AccessControl guard = guards.of(GuardRules.none("none"));
  private Path file;

  @BeforeEach
  void name(@TempDir Path directory) {
    file = directory.resolve("rule.yaml");
  }

  private YamlFields fields(String yaml) throws IOException {
    return YamlValue.parse(file, "{" + yaml + "}", Map.of())
        .fields(GuardFields.NAMES.toArray(String[]::new));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          scopes: [a, b] | ''            | true  | [a, b]
          scopes: a      | scopes: b     | true  | [b]
          scopes: a      | scopes: []    | true  | []
          scopes: a      | public: true  | false | []
          scopes: a      | public: false | true  | [a]
          public: true   | ''            | false | []
          public: true   | scopes: b     | true  | [b]
          public: true   | public: false | true  | []
          """)
  void rule_inherits_what_it_does_not_set(
      String route, String rule, boolean needsCaller, String scopes) throws IOException {
    GuardRules rules =
        GuardFields.within(
            GuardFields.rules("route", fields(route), CALLERS), "rule", fields(rule));
    assertThat(rules.needsCaller()).isEqualTo(needsCaller);
    assertThat(rules.scopes()).hasToString(scopes);
  }

  @Test
  void public_rule_cannot_have_scopes() throws IOException {
    GuardRules route = GuardFields.rules("route", fields(""), CALLERS);
    assertThatThrownBy(() -> GuardFields.within(route, "rule", fields("public: true, scopes: a")))
        .hasMessageContaining("scopes: scopes with public: true");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          scopes: a          | ''                                | false
          transactions: true | scopes: a                         | true
          transactions: true | transactions: false               | false
          transactions: true | public: true                      | false
          public: true       | transactions: true, scopes: a     | true
          public: true       | transactions: true, public: false | true
          """)
  void rule_admits_transactions_only_with_authentication(String route, String rule, boolean admits)
      throws IOException {
    GuardRules rules =
        GuardFields.within(
            GuardFields.rules("route", fields(route), CALLERS), "rule", fields(rule));
    assertThat(rules.admitsTransactions()).isEqualTo(admits);
  }

  @Test
  void transactions_without_authentication_are_a_configuration_error() throws IOException {
    YamlFields own = fields("transactions: true");
    GuardRules open = GuardFields.rules("route", fields("public: true"), CALLERS);

    assertThatThrownBy(() -> GuardFields.rules("route", own, Callers.UNKNOWN))
        .hasMessageContaining("transactions: true without callers (expected: callers: tokens");
    assertThatThrownBy(() -> GuardFields.within(open, "rule", own))
        .hasMessageContaining("transactions: true on a public route (expected: public: false)");
    assertThatThrownBy(
            () -> GuardFields.rules("route", fields("transactions: true, public: true"), CALLERS))
        .hasMessageContaining("transactions: true on a public route");
  }

  @Test
  void inherited_limit_shares_the_bucket_and_survives_a_reload() throws Exception {
    try (HandlerServer server = new HandlerServer(this::check)) {
      GuardRules route = GuardFields.rules("route", fields("limit: 2/h"), Callers.UNKNOWN);
      GuardRules shared = GuardFields.within(route, "shared", fields("importance: critical"));
      GuardRules own = GuardFields.within(route, "own", fields("limit: 2/h"));
      assertThat(call(server, route)).isEqualTo(204);
      assertThat(call(server, shared)).isEqualTo(204);
      assertThat(call(server, route)).isEqualTo(429);
      assertThat(call(server, shared)).isEqualTo(429);
      assertThat(call(server, own)).isEqualTo(204);

      GuardRules changed = GuardFields.rules("route", fields("limit: 2/h, public: true"), CALLERS);
      guards.keep(Set.of(changed));
      assertThat(call(server, changed)).isEqualTo(429);
      GuardRules raised = GuardFields.rules("route", fields("limit: 3/h, public: true"), CALLERS);
      assertThat(call(server, raised)).isEqualTo(204);
    }
  }

  private int call(HandlerServer server, GuardRules rules) throws Exception {
    guard = guards.of(rules);
    return server.send("GET", "/").statusCode();
  }

  private Exchange.Listener check(Exchange exchange) {
    boolean isRejected = guard.check(exchange, new Metadata()).isCompletedExceptionally();
    exchange.headers(Head.empty().status(isRejected ? "429" : "204"), true);
    return Exchange.Listener.ANSWERED;
  }
}
