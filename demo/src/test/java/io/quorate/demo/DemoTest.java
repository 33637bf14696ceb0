package io.quorate.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.quorate.harness.Ports;
import io.quorate.harness.Postgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** End-to-end tests that run the demo with real processes and PostgreSQL. */
@Execution(ExecutionMode.CONCURRENT)
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
final class DemoTest {
  @TempDir Path root;

  private List<Path> runs() throws IOException {
    try (Stream<Path> runs = Files.list(root.resolve("demo/target/runs"))) {
      return runs.toList();
    }
  }

  private static void awaitAllExited(List<ProcessHandle> processes) throws Exception {
    for (ProcessHandle process : processes) {
      process.onExit().get(60, TimeUnit.SECONDS);
    }
  }

  @Tag("long")
  @Test
  void an_etcd_cluster_elects_a_new_leader_and_publishes_a_restarted_service() throws Exception {
    try (DemoProcess demo =
        DemoProcess.demo(root, "--headless", "--orders=400", "--etcd-nodes=3", "--kill=payment")) {
      String killed = demo.awaitLine("kill -9").replaceAll(".*(etcd-\\d).*", "$1");
      assertThat(demo.awaitLine("election"))
          .containsPattern("etcd-\\d leads")
          .doesNotContain(killed);
      assertThat(demo.awaitLine(" found  ")).contains("payment at its new port");
      assertThat(demo.awaitLine("back with its data")).contains(killed);
      assertThat(demo.awaitExit()).as(demo.output()).isZero();
    }
  }

  @Tag("long")
  @Test
  void a_run_that_is_too_short_for_its_faults_breaks_no_invariant() throws Exception {
    try (DemoProcess demo = DemoProcess.demo(root, "--headless", "--orders", "1")) {
      assertThat(demo.awaitExit()).as(demo.output()).isZero();
      assertThat(demo.output()).contains("each kill interrupted orders: too few orders");
    }
  }

  @Tag("long")
  @Test
  void a_server_without_prepared_transactions_runs_everything_but_the_settlement()
      throws Exception {
    Map<String, String> standard =
        Map.of("max_prepared_transactions", "0", "max_connections", "100");
    try (Postgres server = Postgres.start(root.resolve("server"), Ports.reserve(), standard);
        DemoProcess demo =
            DemoProcess.demo(
                root,
                "--headless",
                "--orders=400",
                "--kill=order",
                "--jdbc-url",
                server.url("postgres"))) {
      assertThat(demo.awaitExit()).as(demo.output()).isZero();
      assertThat(demo.output())
          .contains("the tills are not settled")
          .doesNotContain("not all could");
    }
  }

  @Tag("long")
  @Test
  void sigint_leaves_no_processes_or_data() throws Exception {
    assumeFalse(
        DemoProcess.inheritsIgnoredInterrupts(),
        "these tests run as a background job, whose children ignore SIGINT: no Ctrl-C reaches"
            + " them");
    assertNothingIsLeftAfter("INT", 2);
  }

  @Tag("long")
  @Test
  void sigterm_leaves_no_processes_or_data() throws Exception {
    assertNothingIsLeftAfter("TERM", 15);
  }

  private void assertNothingIsLeftAfter(String signal, int number) throws Exception {
    try (DemoProcess demo = DemoProcess.demo(root, "--headless", "--orders", "5000")) {
      demo.awaitLine("answered");
      List<ProcessHandle> processes = demo.processes(root);
      assertThat(processes)
          .as("PostgreSQL, its supervisor, etcd and four services")
          .hasSizeGreaterThan(6);
      demo.signal(signal);
      assertThat(demo.awaitExit()).isEqualTo(128 + number);
      assertThat(demo.output()).contains("interrupted; all processes are ended");
      awaitAllExited(processes);
      assertThat(runs()).isEmpty();
    }
  }

  @Tag("long")
  @Test
  void a_launcher_that_is_killed_leaves_no_process_behind() throws Exception {
    try (DemoProcess demo = DemoProcess.demo(root, "--headless", "--orders", "5000")) {
      demo.awaitLine("answered");
      List<ProcessHandle> processes = demo.processes(root);
      assertThat(processes).hasSizeGreaterThan(6);
      demo.kill();
      awaitAllExited(processes);
    }
  }

  @Test
  void an_invalid_option_prints_one_line_and_exits_with_2() throws Exception {
    try (DemoProcess demo = DemoProcess.demo(root, "--orders", "none")) {
      assertThat(demo.awaitExit()).isEqualTo(2);
      assertThat(demo.output())
          .isEqualTo(
              "quorate demo: --orders: none (expected: a whole number); usage: quorate demo"
                  + " --help");
    }
  }

  @Test
  void an_unreachable_database_is_reported_with_exit_code_1() throws Exception {
    try (DemoProcess demo =
        DemoProcess.demo(root, "--jdbc-url", "jdbc:postgresql://127.0.0.1:1/postgres?user=me")) {
      assertThat(demo.awaitExit()).isEqualTo(1);
      assertThat(demo.output()).contains("failed", "127.0.0.1:1", "data and logs: ");
    }
  }
}
