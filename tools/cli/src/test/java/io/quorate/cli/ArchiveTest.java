package io.quorate.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Command.Result;
import io.quorate.harness.Ports;
import io.quorate.harness.Postgres;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The archive, unpacked elsewhere and run through a symbolic link, with nothing but a runtime. */
@Tag("integration")
@Timeout(600)
final class ArchiveTest {
  @TempDir static Path directory;

  @BeforeAll
  static void unpack() throws IOException {
    String name = "quorate-" + System.getProperty("quorate.version");
    Path archive = Path.of("target", name + ".tar.gz").toAbsolutePath();
    assertThat(archive).as("built by ./mvnw -Pdist package -DskipTests").exists();
    Path home = Files.createDirectory(directory.resolve("with space"));
    Command.of("tar", "-xzf", archive, "-C", home).runSuccessfully();
    Files.createSymbolicLink(
        directory.resolve("quorate"), directory.relativize(home.resolve(name + "/bin/quorate")));
  }

  private static Command quorate(Object... arguments) {
    return launch(directory.resolve("quorate"), arguments);
  }

  private static Command launch(Path script, Object... arguments) {
    return Command.of(script, arguments)
        .in(directory)
        .withoutVariables("QUORATE_")
        .environment(
            Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "JAVA_OPTS",
                String.join(" ", Command.SHORT_LIVED)));
  }

  private static Path file(String name) {
    return directory
        .resolve("with space/quorate-" + System.getProperty("quorate.version"))
        .resolve(name);
  }

  private static List<String> jars(String pattern) throws IOException {
    try (Stream<Path> files = Files.list(file("lib"))) {
      return files
          .map(jar -> jar.getFileName().toString())
          .filter(name -> name.matches(pattern))
          .map(name -> "lib/" + name)
          .toList();
    }
  }

  private static List<String> notices() throws IOException {
    return Stream.of(Files.readString(file("THIRD-PARTY.txt")).split("\n\n")).skip(1).toList();
  }

  @Test
  void every_third_party_jar_has_its_notice_and_license_texts() throws IOException {
    assertThat(notices().stream().flatMap(notice -> notice.lines().limit(1)))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(jars("(?!quorate-).*"));
    for (String notice : notices()) {
      assertThat(notice.lines().filter(line -> line.startsWith("  Text: ")))
          .as(notice)
          .isNotEmpty()
          .allSatisfy(line -> assertThat(file(line.replace("  Text: ", ""))).isNotEmptyFile());
    }
  }

  @Test
  void the_archive_and_the_api_jar_credit_etcd() throws IOException {
    assertThat(file("NOTICE")).content().contains("The etcd Authors");
    try (var jar = FileSystems.newFileSystem(file(jars("quorate-etcd-api-.*").getFirst()))) {
      assertThat(jar.getPath("META-INF/NOTICE")).hasSameTextualContentAs(file("NOTICE"));
    }
  }

  @Test
  void connector_j_can_be_deleted_as_its_notice_states(@TempDir Path copy) throws Exception {
    String connector = jars("mysql-connector-j-.*").getFirst();
    assertThat(notices())
        .filteredOn(notice -> notice.startsWith(connector))
        .singleElement()
        .asString()
        .contains("General Public License", "FOSS Exception", "Source: https://", "can delete");
    Command.of("cp", "-R", file("bin"), file("lib"), copy).runSuccessfully();
    Files.delete(copy.resolve(connector));

    var database = Postgres.shared().newDatabase();
    JdbcTransactionLog.open(JdbcLogConfig.builder(database).createTables(true).build()).close();
    String url = Postgres.shared().url(requireNonNull(database.getDatabaseName()));
    Command check =
        launch(
            copy.resolve("bin/quorate"),
            "inventory",
            "check",
            url,
            "order",
            "1",
            "--allow-unknown");
    assertThat(check.runSuccessfully()).contains("can be removed");
  }

  @Test
  void it_knows_its_version() throws IOException {
    assertThat(quorate("version").run())
        .isEqualTo(new Result(0, "Quorate " + System.getProperty("quorate.version") + "\n"));
  }

  @Test
  void its_jar_runs_without_the_script() throws IOException {
    String version = System.getProperty("quorate.version");
    Path jar =
        directory.resolve("with space/quorate-%1$s/lib/quorate-cli-%1$s.jar".formatted(version));
    assertThat(
            Command.of(Command.javaProgram(), "-jar", jar, "etcd", "--version").runSuccessfully())
        .contains("etcd Version: 3.4.38");
  }

  @Test
  void etcd_logs_and_the_operators_tools_reach_it() throws Exception {
    String clients = "http://127.0.0.1:" + Ports.reserve();
    String peer = "127.0.0.1:" + Ports.reserve();
    Path log = directory.resolve("etcd.log");
    try (ChildProcess etcd =
        quorate(
                "etcd",
                "--listen-client-urls",
                clients,
                "--listen-peer-urls=http://" + peer,
                "--initial-advertise-peer-urls=http://" + peer)
            .logTo(log)
            .start()) {
      etcd.awaitReady("etcd: ready");
      assertThat(quorate("raft", "status", peer, "--wait").runSuccessfully()).contains("leader");
      etcd.awaitReady(() ->
          quorate("registry", "list", "--etcd=" + clients, "--json")
              .run()
              .equals(new Result(0, "{\"services\":{}}\n")));
    }
    assertThat(log).content().containsPattern("(?m)^\\d{4}-\\S+ .* INFO io\\.quorate\\.");
  }

  @Test
  void the_gateway_serves_and_keeps_a_class_data_archive() throws Exception {
    Path cache = Files.createDirectory(directory.resolve("cache"));
    Path file =
        Files.writeString(
            directory.resolve("gateway.yaml"),
            """
            listen: 127.0.0.1:0
            services:
              - {name: "*", to: "dns:///127.0.0.1:%d"}
            """
                .formatted(Ports.reserve()));
    try (ChildProcess gateway =
        quorate("gateway", "--config=" + file)
            .environment(Map.of("QUORATE_CACHE", cache.toString()))
            .start()) {
      assertThat(gateway.awaitReady("gateway: listening on ")).contains("127.0.0.1:");
    }
    assertThat(cache.resolve("gateway.jsa")).isNotEmptyFile();
  }

  @Tag("extended")
  @Test
  void the_demo_runs() throws IOException {
    assertThat(quorate("demo", "--headless", "--orders=100", "--no-kill").runSuccessfully())
        .contains("invariants hold");
  }
}
