package io.quorate.demo.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.etcd.process.EtcdProcess;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.KubeApiServer;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Validates the Kustomize base with Kubernetes' API server on {@code quorate etcd}. No pod is
 * started. {@code .ci/long} installs the server and {@code kubectl}.
 */
@Tag("long")
@Timeout(600)
final class KustomizeTest {
  private static final Path BASE = Path.of(System.getProperty("quorate.root"), "demo", "deploy");
  private static final List<String> REPLICATED =
      List.of("gateway", "order", "stock", "payment", "shipping");

  /**
   * The maximum duration of {@code ServerDrain.end}, plus two requests to etcd that deregister the
   * server.
   */
  private static final Duration SERVICE_DRAIN = Duration.ofSeconds(30 + 2 * 3);

  /** The time allowed for the gateway's event loops to stop after it has drained its calls. */
  private static final Duration GATEWAY_LOOPS = Duration.ofSeconds(5);

  /** The time allowed for an exiting process to export its last spans and close its registry. */
  private static final Duration EXIT = Duration.ofSeconds(10 + 5);

  @TempDir private static Path directory;
  private static ChildProcess etcd;
  private static KubeApiServer server;

  @BeforeAll
  static void start() throws Exception {
    String url = "http://127.0.0.1:" + Ports.reserve();
    etcd =
        Command.java(EtcdProcess.class, Command.SHORT_LIVED)
            .with("--data-dir=" + directory.resolve("etcd"), "--listen-client-urls=" + url)
            .with("--listen-peer-urls=http://127.0.0.1:0")
            .withoutVariables("ETCD_")
            .start();
    etcd.awaitReady("etcd: ready");
    server = KubeApiServer.start(directory.resolve("api"), url);
    // A dry run does not create the namespace that its other objects need.
    server.kubectl("apply", "-f", BASE.resolve("kubernetes/namespace.yaml")).runSuccessfully();
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
    etcd.close();
  }

  @Test
  void the_api_server_accepts_the_base_without_a_warning() throws IOException {
    assertThat(dryRun(BASE).runSuccessfully())
        .contains(
            "deployment.apps/order created",
            "statefulset.apps/postgres created",
            "horizontalpodautoscaler.autoscaling/order created")
        .doesNotContain("secret/");
  }

  @Test
  void a_misspelt_field_is_rejected(@TempDir Path overlay) throws IOException {
    Command.Result result = dryRunWith(overlay, "/spec/replikas", "3");

    assertThat(result.output()).contains("unknown field \"spec.replikas\"");
    assertThat(result.exitCode()).isNotZero();
  }

  @Test
  void a_pod_that_runs_as_root_is_rejected(@TempDir Path overlay) throws IOException {
    Command.Result result =
        dryRunWith(overlay, "/spec/template/spec/securityContext/runAsUser", "0");

    assertThat(result.output()).contains("would violate PodSecurity \"restricted", "runAsUser=0");
    assertThat(result.exitCode()).isNotZero();
  }

  @Test
  void grace_periods_are_longer_than_the_slowest_shutdown() throws IOException {
    Map<String, String> grace = field("Deployment", "template.spec.terminationGracePeriodSeconds");
    Matcher shutdown =
        Pattern.compile("shutdown: \\{delay: (\\d+)s, drain: (\\d+)s}")
            .matcher(Files.readString(BASE.resolve("config/gateway.yaml")));
    assertThat(shutdown.find()).isTrue();
    RuntimeConfig coordinator = RuntimeConfig.defaults();

    assertThat(grace).containsOnlyKeys(REPLICATED);
    grace.forEach((name, period) -> {
      Duration drain =
          switch (name) {
            case "gateway" ->
                seconds(shutdown.group(1)).plus(seconds(shutdown.group(2))).plus(GATEWAY_LOOPS);
            case "order" ->
                SERVICE_DRAIN.plus(coordinator.closeWait()).plus(coordinator.callGrace());
            default -> SERVICE_DRAIN;
          };
      assertThat(seconds(period)).as(name).isGreaterThan(drain.plus(EXIT));
    });
  }

  /** This needs its own check, because the API server accepts a selector that matches no pod. */
  @Test
  void every_deployment_has_a_disruption_budget_that_selects_its_pods() throws IOException {
    assertThat(field("PodDisruptionBudget", "selector.matchLabels"))
        .containsOnlyKeys(REPLICATED)
        .isEqualTo(field("Deployment", "template.metadata.labels"));
  }

  private static Duration seconds(String number) {
    return Duration.ofSeconds(Long.parseLong(number));
  }

  private static Command dryRun(Path folder) throws IOException {
    return server.kubectl("apply", "-k", folder, "--dry-run=server", "--warnings-as-errors");
  }

  /** Applies an overlay that sets one field of the stock service's Deployment. */
  private static Command.Result dryRunWith(Path overlay, String path, String value)
      throws IOException {
    Files.writeString(
        overlay.resolve("kustomization.yaml"),
        """
        resources: ["%s"]
        patches:
          - target: {kind: Deployment, name: stock}
            patch: '[{"op": "add", "path": "%s", "value": %s}]'
        """
            .formatted(overlay.toRealPath().relativize(BASE.toRealPath()), path, value));
    return dryRun(overlay).run();
  }

  /** Returns a field of the spec for each object of a kind, as the server would store it. */
  private static Map<String, String> field(String kind, String path) throws IOException {
    String template = "{range .items[?(@.kind==\"%s\")]}{.metadata.name}={.spec.%s}{\"\\n\"}{end}";
    return dryRun(BASE)
        .with("--output=jsonpath=" + template.formatted(kind, path))
        .runSuccessfully()
        .lines()
        .map(line -> line.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }
}
