package io.quorate.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/** The installed Prometheus, with the alert rules and the dashboard of the manual. */
public final class Prometheus implements AutoCloseable {
  private static final Pattern QUERY = Pattern.compile("\"expr\": \"((?:[^\"\\\\]|\\\\.)*)\"");
  private static final int QUERY_ATTEMPTS = 600;

  private final HttpClient client = HttpClient.newHttpClient();
  private final int port = Ports.reserve();
  private final Path rules;
  private final Path dashboard;
  private final String job;
  private final ChildProcess process;

  private Prometheus(Path directory, String subject, String job, List<String> targets)
      throws IOException {
    Path manual = Path.of(System.getProperty("quorate.root"), "docs", "operations");
    this.rules = manual.resolve(subject + "-alerts.yaml");
    this.dashboard = manual.resolve(subject + "-dashboard.json");
    this.job = job;
    Command.Result check = Installed.command("promtool", "check", "rules", rules).run();
    if (check.exitCode() != 0) {
      throw new AssertionError(check.output());
    }
    Path config =
        Files.writeString(
            directory.resolve("prometheus.yaml"),
            """
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: ['%s']
            scrape_configs: [{job_name: %s, static_configs: [{targets: ['%s']}]}]
            """
                .formatted(rules, job, String.join("', '", targets)));
    this.process =
        Installed.command(
                "prometheus",
                "--config.file=" + config,
                "--storage.tsdb.path=" + directory.resolve("series"),
                "--web.listen-address=127.0.0.1:" + port)
            .redirectTo(directory.resolve("prometheus.log"))
            .start();
  }

  /**
   * Checks the rules, and starts scraping {@code /metrics} of the targets.
   *
   * @param subject the start of the file names in {@code docs/operations}
   */
  public static Prometheus start(Path directory, String subject, String job, List<String> targets)
      throws IOException {
    return new Prometheus(directory, subject, job, targets);
  }

  /** Waits until a query has a result, and returns that as JSON. */
  public String await(String query) {
    URI uri =
        URI.create(
            "http://127.0.0.1:" + port + "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8));
    String body = "";
    for (int attempt = 0; attempt < QUERY_ATTEMPTS; attempt++) {
      body =
          client
              .sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
              .thenApply(HttpResponse::body)
              .exceptionally(Throwable::toString)
              .join();
      if (body.contains("\"value\"")) {
        return body;
      }
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
    throw new AssertionError(query + " has no result: " + body);
  }

  /** Returns the queries of all panels, with Grafana's variables filled in. */
  public List<String> dashboardQueries() throws IOException {
    return QUERY
        .matcher(Files.readString(dashboard))
        .results()
        .map(found -> found.group(1).replace("\\\"", "\""))
        .map(query -> query.replace("$job", job).replace("$__rate_interval", "1m"))
        .toList();
  }

  /** Returns the quoted names of all metrics and labels that the rules and the dashboard use. */
  public List<String> names() throws IOException {
    return Pattern.compile("quorate_\\w+")
        .matcher(Files.readString(rules) + Files.readString(dashboard))
        .results()
        .map(name -> '"' + name.group() + '"')
        .distinct()
        .toList();
  }

  @Override
  public void close() {
    process.close();
    client.shutdownNow();
  }
}
