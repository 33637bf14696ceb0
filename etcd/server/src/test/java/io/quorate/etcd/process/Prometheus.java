package io.quorate.etcd.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Installed;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import tools.jackson.databind.json.JsonMapper;

/** The installed Prometheus, with the alert rules of the manual. */
record Prometheus(ChildProcess process, int port) implements AutoCloseable {
  static final Path RULES = Path.of("../../docs/operations/raft-alerts.yaml").toAbsolutePath();
  static final Path DASHBOARD = RULES.resolveSibling("raft-dashboard.json");

  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  static Prometheus start(Path directory, int port, List<String> targets) throws IOException {
    Path config =
        Files.writeString(
            directory.resolve("prometheus.yaml"),
            """
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: ['%s']
            scrape_configs: [{job_name: etcd, static_configs: [{targets: ['%s']}]}]
            """
                .formatted(RULES, String.join("', '", targets)));
    return new Prometheus(
        Installed.command(
                "prometheus",
                "--config.file=" + config,
                "--storage.tsdb.path=" + directory.resolve("series"),
                "--web.listen-address=127.0.0.1:" + port)
            .redirectTo(directory.resolve("prometheus.log"))
            .start(),
        port);
  }

  /** Waits until a query has a result, and returns that as JSON. */
  String await(String query) {
    URI uri =
        URI.create(
            "http://127.0.0.1:" + port + "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8));
    String body = "";
    for (int attempt = 0; attempt < 600 && !body.contains("\"value\""); attempt++) {
      LockSupport.parkNanos(attempt == 0 ? 0 : 100_000_000);
      body =
          CLIENT
              .sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
              .thenApply(HttpResponse::body)
              .exceptionally(Throwable::toString)
              .join();
    }
    assertThat(body).as(query).contains("\"value\"");
    return body;
  }

  /** Those of all panels, with Grafana's variables filled in. */
  static List<String> dashboardQueries() {
    return new JsonMapper()
        .readTree(DASHBOARD).findValuesAsString("expr").stream()
            .map(query -> query.replace("$job", "etcd").replace("$__rate_interval", "1m"))
            .toList();
  }

  /** The names of all metrics and labels that the rules and the dashboard use. */
  static List<String> names() throws IOException {
    return Pattern.compile("quorate_raft_\\w+")
        .matcher(Files.readString(RULES) + Files.readString(DASHBOARD))
        .results()
        .map(name -> '"' + name.group() + '"')
        .distinct()
        .toList();
  }

  @Override
  public void close() {
    process.close();
  }
}
