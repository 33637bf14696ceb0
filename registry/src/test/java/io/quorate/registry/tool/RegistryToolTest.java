package io.quorate.registry.tool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.quorate.etcd.EtcdFake;
import io.quorate.etcd.EtcdNode;
import io.quorate.harness.Command;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class RegistryToolTest {
  /** The default timeout of 3 s is too short for the first call of a JVM on a busy machine. */
  private static final RegistryConfig LONG_TIMEOUTS =
      RegistryConfig.defaults().timeout(Duration.ofMinutes(1));

  private final EtcdFake etcd = EtcdFake.start();
  private final Registry registry = Registry.connect(EtcdAddress.of(etcd.channel()), LONG_TIMEOUTS);

  @BeforeEach
  void register() {
    registry
        .register(Instance.of("orders", "10.0.0.1").port("http", 80).metadata("version", "2"))
        .published()
        .join();
  }

  @AfterEach
  void close() {
    registry.close();
    etcd.close();
  }

  private String run(boolean isJson, String... words) throws Exception {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    // A new registry per command, since each normally runs in its own process.
    try (PrintStream out = new PrintStream(printed, true, UTF_8);
        Registry own = Registry.connect(EtcdAddress.of(etcd.channel()), LONG_TIMEOUTS)) {
      new RegistryTool(own, out, isJson).run(List.of(words));
    }
    return printed.toString(UTF_8).strip();
  }

  @Test
  void services_are_listed_shown_and_drained() throws Exception {
    assertThat(run(false, "list")).matches("orders +1 serving");
    assertThat(run(true, "list")).isEqualTo("{\"services\":{\"orders\":1}}");
    assertThat(run(false, "drain", "orders", "10.0.0.1:80")).isEmpty();
    assertThat(run(false, "show", "orders"))
        .matches("10.0.0.1:80 +DRAINING 10.0.0.1 \\{http=80} weight=100  \\{version=2}");
    run(false, "undrain", "orders", "10.0.0.1:80");
    assertThat(run(true, "show", "orders")).contains("\"status\":\"SERVING\"");
  }

  @Test
  void a_configuration_is_changed_and_restored() throws Exception {
    assertThat(run(false, "config", "put", "limits", "low=1", "high=2")).isEqualTo("version 1");
    assertThat(run(false, "config", "put", "limits", "low=2")).isEqualTo("version 2");
    assertThat(run(false, "config", "rollback", "limits", "1")).isEqualTo("version 3");
    assertThat(run(false, "config", "get", "limits")).isEqualTo("high=2\nlow=1");
    assertThat(run(false, "config", "history", "limits").lines()).hasSize(3);
  }

  @Test
  void a_file_replaces_a_configuration(@TempDir Path directory) throws Exception {
    Path yaml = Files.writeString(directory.resolve("a.yaml"), "pool:\n  size: 10\n");
    Path properties = Files.writeString(directory.resolve("a.properties"), "pool.size=10\n");
    Path empty = Files.writeString(directory.resolve("empty.yaml"), "# nothing\n");
    run(false, "config", "put", "db", "old=1");

    assertThat(run(false, "config", "load", "db", yaml.toString())).isEqualTo("version 2");
    assertThat(run(false, "config", "load", "db", properties.toString())).isEqualTo("version 2");
    assertThatThrownBy(() -> run(false, "config", "load", "db", empty.toString()))
        .hasMessageEndingWith("empty.yaml: no entries (expected: at least one)");
    assertThatThrownBy(() -> run(false, "config", "load", "db", directory + "/b.yaml"))
        .hasMessageEndingWith("b.yaml: no such file (expected: a readable file)");
    assertThat(run(false, "config", "get", "db")).isEqualTo("pool.size=10");
  }

  @Test
  @Tag("integration")
  void without_a_locale_the_output_and_errors_are_utf_8(@TempDir Path directory) throws Exception {
    Path twice = Files.writeString(directory.resolve("a.yaml"), "城市: 1\n城市: 2\n");
    try (EtcdNode node = EtcdNode.temporary();
        Registry writer = Registry.connect(EtcdAddress.of(node.endpoint()), LONG_TIMEOUTS)) {
      writer.configuration("shop").change(now -> Map.of("city", "北京")).join();
      assertThat(withoutLocale(node).with("get", "shop").runSuccessfully()).contains("city=北京");
      assertThat(withoutLocale(node).with("load", "shop", twice).run().output()).contains("城市");
    }
  }

  private static Command withoutLocale(EtcdNode node) {
    return Command.java(RegistryTool.class, Command.SHORT_LIVED.toArray())
        .withoutVariables("ETCDCTL_")
        .environment(Map.of("LC_ALL", "C"))
        .with("--etcd", node.endpoint(), "config");
  }

  @Test
  void an_unavailable_etcd_is_reported_with_the_reason() {
    Status refused = Status.UNAVAILABLE.withDescription("Connection refused");
    assertThat(RegistryTool.why(new ExecutionException(refused.asException())))
        .startsWith("etcd is unavailable: Connection refused; check its address");
    assertThat(RegistryTool.why(new ExecutionException(new NoSuchElementException("instance: x"))))
        .isEqualTo("instance: x");
  }

  @Test
  void invalid_commands_are_rejected() {
    for (List<String> wrong :
        List.of(
            List.<String>of(),
            List.of("show"),
            List.of("config", "put", "limits", "low"),
            List.of("config", "rollback", "limits", "x"))) {
      assertThatThrownBy(() -> run(false, wrong.toArray(String[]::new)))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("(expected: ");
    }
  }
}
