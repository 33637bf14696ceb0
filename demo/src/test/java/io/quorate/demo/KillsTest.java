package io.quorate.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A small run with all kinds of scripted faults. Its audit must fail when one of the demo's mutants
 * (deliberate bugs) is applied.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class KillsTest {
  @Test
  void every_invariant_holds_although_etcd_and_a_settling_replica_are_killed(@TempDir Path root)
      throws Exception {
    try (DemoProcess demo =
        DemoProcess.demo(root, "--headless", "--orders", "400", "--seed", "1", "--kill", "order")) {
      assertThat(demo.awaitExit()).as(demo.output()).isZero();
      assertThat(demo.output())
          .containsSubsequence(
              "Quorate demo, seed 1",
              "fsync on, synchronous_commit on",
              "in use in 3 services",
              " product views refused",
              "etcd (pid ",
              " 0 calls found no server",
              "order-1 (pid ",
              "between prepare and commit of a settlement",
              "order-1 at its new port ",
              "sagas resumed by the live replicas",
              "all 27 invariants hold")
          .doesNotContain("✗", "\u001b");
      assertThat(demo.processes(root)).isEmpty();
      assertThat(root.resolve("demo/target/runs")).isEmptyDirectory();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"stock", "payment", "order-1"})
  void every_invariant_holds_if_a_visitor_kills_a_process_while_etcd_is_down(
      String node, @TempDir Path root) throws Exception {
    try (DemoProcess demo =
            DemoProcess.demo(root, "--orders", "600", "--seed", "1", "--kill", "shipping");
        HttpClient browser = HttpClient.newHttpClient()) {
      String page = demo.awaitLine("break the shop: ").replaceFirst(".* ", "");
      demo.awaitLine("etcd (pid ");

      HttpRequest kill =
          HttpRequest.newBuilder(URI.create(page + "api/action"))
              .header("Content-Type", "application/json")
              .POST(
                  BodyPublishers.ofString("{\"action\":\"kill\",\"node\":\"%s\"}".formatted(node)))
              .build();
      assertThat(browser.send(kill, BodyHandlers.discarding()).statusCode()).isEqualTo(200);

      assertThat(demo.awaitExit()).as(demo.output()).isZero();
      assertThat(demo.output())
          .contains("restarts, because a visitor took control", "all 600 orders", "invariants hold")
          .doesNotContain("✗");
    }
  }
}
