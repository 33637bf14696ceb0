package io.quorate.gateway.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.tls.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Environment variables in a configuration file, and the warnings about a file. */
class EnvironmentTest {
  private static final Map<String, String> ENVIRONMENT =
      Map.of("PORT", "8081", "TO", "orders:1", "SECRET", "hunter2\n: {x}", "EMPTY", "");

  private static GatewayFile read(Path directory, String text) throws IOException {
    return GatewayFile.read(Files.writeString(directory.resolve("g.yaml"), text), ENVIRONMENT);
  }

  @Test
  void a_variable_expands_to_a_single_value(@TempDir Path directory) throws IOException {
    GatewayFile file =
        read(
            directory,
            """
            listen: !env PORT
            etcd: {members: [http://etcd:2379], user: gateway, password: !env SECRET, namespace: prod}
            services: [{name: a.B, to: !env TO, timeout: 1s}]
            """);
    assertThat(file.edge().listen().getPort()).isEqualTo(8081);
    assertThat(file.services().getFirst().target()).isEqualTo("orders:1");
    assertThat(file.etcd().orElseThrow().password()).isEqualTo("hunter2\n: {x}");
    assertThat(file.etcd().orElseThrow().namespace()).isEqualTo("prod");
    assertThat(file.toString()).doesNotContain("hunter2");
    assertThat(file.warnings()).isEmpty();
  }

  @Test
  void errors_name_the_variable_and_not_its_value(@TempDir Path directory) {
    for (String name : new String[] {"UNSET", "EMPTY"}) {
      assertThatThrownBy(() -> read(directory, "services: [{name: a.B, to: !env " + name + "}]"))
          .hasMessageContaining("to: !env " + name + " (expected: an environment variable");
    }
    assertThatThrownBy(
            () -> read(directory, "services: [{name: a.B, to: a, timeout: !env SECRET}]"))
        .hasMessageContaining("timeout: !env SECRET: its value is invalid (expected: a duration")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void placeholders_and_missing_timeouts_are_warnings(@TempDir Path directory) throws IOException {
    GatewayFile file =
        read(
            directory,
            """
            services:
            - {name: a.B, to: a, timeout: none, headers: {request: {set: {x-key: "${PORT}"}}}}
            - {name: a.C, to: a}
            """);
    assertThat(file.warnings())
        .satisfiesExactly(
            first -> assertThat(first).contains("g.yaml:2:", "\"${PORT}\" is used literally"),
            second -> assertThat(second).contains("g.yaml:3:", "a.C: no timeout"));
  }

  private static void assertRule(Path directory, String text, String value, String rule)
      throws IOException {
    Path file = Files.writeString(directory.resolve("g.yaml"), text);
    assertThatThrownBy(() -> GatewayFile.read(file, Map.of("VALUE", value)))
        .hasMessageContaining("!env VALUE: its value is invalid (expected: " + rule)
        .hasMessageNotContaining(value);
  }

  @Test
  void an_unusable_tls_file_is_reported_with_its_cause(@TempDir Path directory) throws Exception {
    Certificates.make(directory, "own", "dns:localhost");
    Certificates.make(directory, "other", "dns:localhost");
    Files.writeString(
        directory.resolve("locked.key"),
        Files.readString(directory.resolve("own.key")).replace("PRIVATE", "ENCRYPTED PRIVATE"));
    String tls = "services: [{name: a.B, to: a}]\ntls: {certificates: %s, key: %s}";
    String key = tls.formatted("own.crt", "!env VALUE");
    assertRule(directory, key, "missing.key", "the path of a readable PEM file");
    assertRule(directory, key, "locked.key", "no passphrase");
    assertRule(directory, key, "other.key", "the private key of the certificate");
    assertRule(directory, tls.formatted("!env VALUE", "own.key"), "missing.crt", "the path");
  }

  @Test
  void a_repeated_policy_setting_is_reported_with_its_cause(@TempDir Path directory)
      throws IOException {
    String text = "services: [{name: a.B, to: a, policy: !env VALUE}]";
    assertRule(directory, text, "probes=1, probes=2", "each setting once");
    assertRule(directory, text, "backoff=1s, pauseFirst=2s", "only backoff");
  }

  private static GatewayFile readRedis(Path directory, String fields) throws IOException {
    return read(
        directory,
        "services: [{name: a.B, to: a, timeout: 1s}]\nredis: {url: redis://a, " + fields + "}");
  }

  @Test
  void a_boolean_as_the_sentinel_name_is_a_warning(@TempDir Path directory) throws IOException {
    for (String name : new String[] {"true", "False"}) {
      assertThat(readRedis(directory, "sentinel: " + name).warnings())
          .satisfiesExactly(only -> assertThat(only).contains("g.yaml:2:", "the primary's name"));
    }
    assertThat(readRedis(directory, "sentinel: main").warnings()).isEmpty();
  }

  @Test
  void the_sentinel_password_has_one_spelling_and_needs_a_sentinel(@TempDir Path directory)
      throws IOException {
    GatewayFile file = readRedis(directory, "sentinel: main, sentinel_password: !env SECRET");
    assertThat(file.redis().orElseThrow().get().sentinelPassword())
        .hasValue(ENVIRONMENT.get("SECRET"));
    assertThatThrownBy(() -> readRedis(directory, "sentinel_password: a"))
        .hasMessageContaining("sentinel_password: applies only to Redis Sentinel");
    assertThatThrownBy(() -> readRedis(directory, "sentinel: main, sentinelPassword: a"))
        .hasMessageContainingAll("sentinelPassword", "sentinel_password");
  }
}
