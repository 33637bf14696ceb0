package store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** The packaged application in a process of its own, and its PostgreSQL server. */
final class Store implements AutoCloseable {
  static final Duration HANG = Duration.ofMinutes(3);
  private static final Pattern LISTENING = Pattern.compile("Listening on: (\\S+)\\R");

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final EmbeddedPostgres postgres =
      EmbeddedPostgres.builder().setLocaleConfig("locale", "C").start();
  private Process process;
  private Path log;
  private String url;
  private volatile int paymentsPort;

  Store() throws IOException {}

  /** Starts the application, and starts it again if another process took the payments' port. */
  void start(String... options) throws Exception {
    do {
      launch(options);
      await().atMost(HANG).until(() -> LISTENING.matcher(log()).find() || !process.isAlive());
    } while (log().contains("java.net.BindException"));
    var listening = LISTENING.matcher(log());
    assertThat(listening.find()).as(log()).isTrue();
    url = listening.group(1);
  }

  private void launch(String... options) throws IOException {
    try (var free = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      paymentsPort = free.getLocalPort();
    }
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(options));
    command.addAll(
        List.of(
            "-Xmx256m",
            "-Dquarkus.http.port=0",
            "-Dquarkus.datasource.jdbc.url=" + postgres.getJdbcUrl("postgres", "postgres"),
            "-Dpayments.port=" + paymentsPort,
            "-jar",
            "target/quarkus-app/quarkus-run.jar"));
    log = Files.createTempFile(Path.of("target"), "store-", ".log");
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  URI payments() {
    return URI.create("http://127.0.0.1:" + paymentsPort + "/payments");
  }

  /** Sends SIGTERM, and waits for the shutdown. */
  void stop() {
    process.destroy();
    process.onExit().join();
  }

  /** Sends SIGKILL, like {@code kill -9}. */
  void kill() {
    process.destroyForcibly().onExit().join();
  }

  String log() throws IOException {
    return Files.readString(log);
  }

  /** Places all orders simultaneously, and returns when they are accepted. */
  void place(List<Order> orders) {
    var responses = orders.stream().map(this::put).toList();
    assertThat(responses).allSatisfy(put -> assertThat(put.join().statusCode()).isEqualTo(204));
  }

  CompletableFuture<HttpResponse<String>> put(Order order) {
    return send("PUT", order.id() + "?item=" + order.item() + "&cents=" + order.cents());
  }

  String outcome(Order order) {
    return send("GET", order.id()).join().body();
  }

  String awaitOutcome(Order order) {
    return await()
        .atMost(HANG)
        .pollDelay(Duration.ZERO)
        .until(() -> outcome(order), body -> !body.equals("pending"));
  }

  private CompletableFuture<HttpResponse<String>> send(String method, String order) {
    var request =
        HttpRequest.newBuilder(URI.create(url + "/orders/" + order))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(HANG);
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  void addProduct(String item, int stock) throws SQLException {
    query("insert into product (item, stock, version) values (?, ?, 0) returning 1", item, stock);
  }

  int stock(String item) throws SQLException {
    return Integer.parseInt(query("select stock from product where item = ?", item).getFirst());
  }

  int count(String status) throws SQLException {
    return query("select id from purchase where status = ?", status).size();
  }

  /** Asserts that a confirmed order was charged exactly once, and a rejected one not at all. */
  void assertEnds(Order order, String outcome) throws SQLException {
    boolean done = outcome.equals("done");
    assertThat(awaitOutcome(order)).as(order.id()).isEqualTo(outcome);
    assertThat(query("select status from purchase where id = ?", order.id()))
        .as(order.id())
        .containsExactly(done ? "confirmed" : "rejected");
    assertThat(query("select cents from charge where tx = ?", "order/" + order.id()))
        .as(order.id())
        .isEqualTo(done ? List.of(Integer.toString(order.cents())) : List.of());
  }

  Connection connect() throws SQLException {
    return postgres.getPostgresDatabase().getConnection();
  }

  void execute(String sql) throws SQLException {
    try (var connection = connect();
        var statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Returns the first column of a statement's result. */
  List<String> query(String sql, Object... values) throws SQLException {
    try (var connection = connect();
        var statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      var rows = statement.executeQuery();
      var column = new ArrayList<String>();
      while (rows.next()) {
        column.add(rows.getString(1));
      }
      return column;
    }
  }

  @Override
  public void close() throws IOException {
    try (postgres;
        http) {
      if (process != null) {
        kill();
      }
    }
  }
}
