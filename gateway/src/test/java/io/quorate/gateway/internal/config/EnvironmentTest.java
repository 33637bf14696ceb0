package io.quorate.gateway.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
}
