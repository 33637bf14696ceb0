package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.core.tx.remote.http.TxHttp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * A participant with a real barrier behind a proxy, which both misbehave as each call's script
 * says.
 */
final class UnreliableBank implements AutoCloseable {
  /** The fault that one request meets. Those up to the declines must never park. */
  enum Fault {
    REPEAT,
    LOST_RESPONSE,
    CUT_CONNECTION,
    PLAIN_409,
    ROLLBACK,
    ROLLBACK_IN_AN_ENVELOPE,
    DECLINE,
    DECLINE_IN_AN_ENVELOPE,
    REDIRECT,
    PAGE,
    EARLY_RETURN,
    RECEIPT_OF_ANOTHER_KEY,
    OTHER_BARRIER,
    NONE;

    boolean isHarmless() {
      return compareTo(DECLINE_IN_AN_ENVELOPE) <= 0 || this == NONE;
    }
  }

  private static final Verdict OK = new Verdict.Ok(new byte[0]);

  private final Barrier barrier = Barrier.postgres("bank_barrier");
  private final Barrier otherBarrier = Barrier.postgres("other_barrier");
  private final Map<String, Queue<Fault>> scripts = new ConcurrentHashMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpClient forwarder =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final DataSource database;
  private final HttpServer server;

  UnreliableBank(DataSource database) throws IOException, SQLException {
    this.database = database;
    try (Connection connection = database.getConnection()) {
      barrier.createTable(connection);
      otherBarrier.createTable(connection);
    }
    JdbcClient.create(database)
        .sql("create table booking (id text, phase text); create index on booking (id)")
        .update();
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1_000);
    server.setExecutor(threads);
    server.createContext("/proxy", this::proxy);
    server.createContext("/login", exchange -> respond(exchange, 200, "<html>Sign in</html>"));
    for (Fault fault : Fault.values()) {
      server.createContext(
          "/bank/" + fault + "/", TxHttp.participant((ref, body) -> serve(ref, fault)));
    }
    server.start();
  }

  URI url(String path) {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
  }

  void script(String id, Phase phase, List<Fault> faults) {
    scripts.put(
        id + "/" + phase.name().toLowerCase(Locale.ROOT), new ConcurrentLinkedQueue<>(faults));
  }

  /** Returns the phases whose work has been committed for a transaction. */
  List<String> bookings(String id) {
    return JdbcClient.create(database)
        .sql("select phase from booking where id = ? order by phase desc")
        .param(id)
        .query((row, index) -> row.getString(1))
        .list();
  }

  private Verdict serve(BranchRef ref, Fault fault) {
    if (fault == Fault.EARLY_RETURN) {
      return OK;
    }
    Verdict verdict =
        (fault == Fault.OTHER_BARRIER ? otherBarrier : barrier)
            .execute(
                database,
                ref,
                connection -> {
                  try (PreparedStatement insert =
                      connection.prepareStatement("insert into booking values (?, ?)")) {
                    insert.setString(1, ref.tx().value());
                    insert.setString(2, ref.phase().name());
                    insert.executeUpdate();
                  }
                  return switch (fault) {
                    case ROLLBACK, ROLLBACK_IN_AN_ENVELOPE ->
                        throw new SQLException("bug", "XX000");
                    case DECLINE, DECLINE_IN_AN_ENVELOPE -> throw new Refusal("declined");
                    default -> new byte[0];
                  };
                });
    return fault == Fault.ROLLBACK_IN_AN_ENVELOPE || fault == Fault.DECLINE_IN_AN_ENVELOPE
        ? OK
        : verdict;
  }

  private void proxy(HttpExchange exchange) throws IOException {
    exchange.getRequestBody().readAllBytes();
    var headers = exchange.getRequestHeaders();
    Queue<Fault> script =
        scripts.get(headers.getFirst(TxHeaders.ID) + "/" + headers.getFirst(TxHeaders.PHASE));
    Fault fault = script == null || script.isEmpty() ? Fault.NONE : script.remove();
    switch (fault) {
      case PAGE -> respond(exchange, 200, "<html>Back soon</html>");
      case RECEIPT_OF_ANOTHER_KEY -> {
        exchange.getResponseHeaders().set(TxHeaders.RECEIPT, "applied cached#charge/TRY");
        respond(exchange, 200, "");
      }
      case REDIRECT -> {
        exchange.getResponseHeaders().set("Location", url("/login").toString());
        respond(exchange, 302, "");
      }
      default -> relay(exchange, fault);
    }
  }

  private void relay(HttpExchange exchange, Fault fault) throws IOException {
    var request =
        HttpRequest.newBuilder(url("/bank/" + fault + "/"))
            .POST(HttpRequest.BodyPublishers.noBody());
    TxHeaders.NAMES.forEach(
        name -> request.header(name, exchange.getRequestHeaders().getFirst(name)));
    HttpResponse<String> response = forward(request.build());
    switch (fault) {
      case LOST_RESPONSE -> respond(exchange, 504, "timeout");
      case PLAIN_409 -> respond(exchange, 409, "key in use");
      case CUT_CONNECTION -> exchange.close();
      default -> {
        HttpResponse<String> last = fault == Fault.REPEAT ? forward(request.build()) : response;
        for (String name : List.of(TxHeaders.RECEIPT, TxHeaders.REFUSED, TxHeaders.CONFLICT)) {
          last.headers()
              .firstValue(name)
              .ifPresent(value -> exchange.getResponseHeaders().set(name, value));
        }
        respond(exchange, last.statusCode(), last.body());
      }
    }
  }

  private HttpResponse<String> forward(HttpRequest request) {
    return forwarder.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
  }

  private static void respond(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      byte[] bytes = body.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  @Override
  public void close() {
    forwarder.shutdownNow();
    server.stop(0);
    threads.shutdownNow();
  }
}
