package io.quorate.raftsim.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.quorate.raftsim.internal.soak.netns.Namespaces;
import io.quorate.raftsim.internal.soak.node.SoakNode;
import io.quorate.raftsim.soak.Fault.Kind;
import io.quorate.raftsim.soak.SoakConfig.Network;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs short soak tests with real processes on this machine. */
final class SoakRunTest {
  private static final Duration SHORT = Duration.ofMillis(700);

  @TempDir Path directory;

  private SoakReport runSoak(Network network, Fault... plan) throws Exception {
    List<Fault> faults = List.of(plan);
    List<String> output = new CopyOnWriteArrayList<>();

    SoakReport report =
        SoakRun.of(
                SoakConfig.of(1, directory).clients(4).lasts(Duration.ofHours(1)).network(network),
                faults,
                output::add)
            .run();
    assertThat(report.isSound()).as("%s%n%s", String.join("\n", output), report.words()).isTrue();
    assertThat(report.acknowledgedWrites()).isPositive();
    return report;
  }

  @Test
  void a_soak_injects_the_planned_faults_and_writes_its_history_and_verdict() throws Exception {
    SoakReport report =
        runSoak(
            Network.PROXIES,
            new Fault(List.of(Kind.KILL_LEADER, Kind.ONE_WAY), Duration.ofMillis(100)));

    assertThat(report.faults()).containsOnly(entry(Kind.KILL_LEADER, 1), entry(Kind.ONE_WAY, 1));
    assertThat(report.history()).isNotEmptyFile();
    assertThat(report.words()).contains("converged").endsWith("verdict: sound");
  }

  @Tag("long")
  @Test
  void acknowledged_writes_survive_killing_isolating_and_pausing_the_leader() throws Exception {
    SoakReport report =
        runSoak(
            Network.PROXIES,
            Fault.of(Kind.KILL_LEADER, SHORT),
            Fault.of(Kind.ISOLATE_LEADER, SHORT),
            Fault.of(Kind.PAUSE_LEADER, SHORT));
    assertThat(report.faults())
        .containsOnlyKeys(Kind.KILL_LEADER, Kind.ISOLATE_LEADER, Kind.PAUSE_LEADER);
    assertThat(report.history()).exists();
    assertThat(directory.resolve("summary.json")).content().contains("\"verdict\": \"sound\"");
  }

  @Tag("long")
  @Test
  void the_group_survives_membership_changes_during_faults_and_a_truncated_log() throws Exception {
    SoakReport report =
        runSoak(
            Network.PROXIES,
            new Fault(List.of(Kind.JOIN, Kind.KILL_LEADER), SHORT),
            new Fault(List.of(Kind.REMOVE, Kind.ISOLATE_LEADER), SHORT),
            Fault.of(Kind.LOSE_END, SHORT));
    assertThat(report.doubts()).isEqualTo(1);
    try (Stream<Path> data = Files.list(directory).filter(Files::isDirectory)) {
      assertThat(data).as("one of four nodes was removed").hasSize(3);
    }
  }

  @Tag("long")
  @Test
  void the_group_recovers_from_packet_loss_in_network_namespaces() throws Exception {
    Namespaces.assumeAvailable();
    SoakReport report =
        runSoak(
            Network.NAMESPACES,
            Fault.of(Kind.STALL_LEADER, SHORT),
            Fault.of(Kind.MUTE_LEADER, SHORT),
            new Fault(List.of(Kind.REMOVE, Kind.ONE_WAY), SHORT));
    assertThat(report.network()).isEqualTo("namespaces");
  }

  @Tag("long")
  @Test
  void a_node_exits_and_deletes_its_socket_when_its_parent_exits() throws Exception {
    Path socketDirectory = Files.createDirectory(directory.resolve("sockets"));
    Process node =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                SoakNode.class.getName(),
                "1",
                directory.resolve("node-1").toString(),
                socketDirectory.resolve("1-0").toString(),
                "127.0.0.1:0",
                "1",
                SoakNode.NOBODY)
            .redirectError(directory.resolve("err").toFile())
            .start();
    try (BufferedReader out = node.inputReader(StandardCharsets.US_ASCII)) {
      assertThat(out.readLine()).startsWith("ready ");
      node.getOutputStream().close();
      assertThat(node.waitFor()).isEqualTo(3);
      assertThat(socketDirectory).doesNotExist();
    } finally {
      node.destroyForcibly();
    }
  }
}
