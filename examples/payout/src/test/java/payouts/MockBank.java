package payouts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * A bank on loopback that follows the test's clock. Only an idempotency key prevents a second
 * transfer: the bank accepts a reference twice, and keeps no record of a request that it declines.
 */
final class MockBank implements AutoCloseable {
  /** The fault of one POST. */
  enum Fault {
    /** A proxy responds with 502, and does not forward the request. */
    NOT_FORWARDED,
    /** The bank responds with 429. */
    THROTTLED,
    /** The bank accepts the transfer, and a proxy responds with 504. */
    RESPONSE_LOST,
    /** A proxy responds with 504, and the bank needs another 45 s, during which the key is busy. */
    SLOW,
    /** The bank accepts the transfer, and stores a 500 under its key. */
    ERROR_AFTER_TRANSFER,
    /** The bank stores a 500 under the key, without a transfer. */
    ERROR_BEFORE_TRANSFER
  }

  /** The settings that a test can change. The defaults pay immediately. */
  static final class Behaviour {
    final Queue<Fault> faults = new ArrayDeque<>();
    Duration keyLifetime = Duration.ofHours(24);
    Duration pendingFor = Duration.ZERO;
    String finalState = "paid";
    Duration searchLag = Duration.ZERO;
    boolean searchOmitsPending;
    int failingSearches;
    boolean isDown;
    Runnable beforeSearch = () -> {};

    /** The response to every POST, before its key is checked. */
    @Nullable Response decline;

    /** The response to a known key, instead of the stored one. */
    @Nullable Response replay;
  }

  record Response(int status, String json) {
    static Response error(int status, String error) {
      return new Response(status, "{\"error\": \"%s\"}".formatted(error));
    }
  }

  private record Transfer(String id, String reference, Instant acceptedAt) {}

  private record StoredKey(Instant busyUntil, Instant expiresAt, Response response) {}

  private static final Response TIMEOUT = Response.error(504, "upstream timed out");
  private static final Response BROKEN = Response.error(500, "unexpected error");

  private final JsonMapper json = new JsonMapper();
  private final HttpServer server;
  private final List<Transfer> transfers = new ArrayList<>();
  private final Map<String, StoredKey> keys = new HashMap<>();
  private Behaviour behaviour = new Behaviour();
  private InstantSource clock = InstantSource.system();
  private int posts;

  MockBank() throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true"); // Saves 40 ms per response.
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/transfers", this::handle);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  synchronized void reset(InstantSource newClock) {
    clock = newClock;
    behaviour = new Behaviour();
    transfers.clear();
    keys.clear();
    posts = 0;
  }

  synchronized void set(Consumer<Behaviour> change) {
    change.accept(behaviour);
  }

  synchronized void failNextPost(Fault fault) {
    behaviour.faults.add(fault);
  }

  synchronized int posts() {
    return posts;
  }

  /** Returns the current state of every transfer. */
  synchronized List<String> statement() {
    return transfers.stream().map(this::stateOf).toList();
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Response response = respondTo(exchange);
      byte[] body = response.json().getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(response.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Response respondTo(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    if (behaviour.isDown) {
      return Response.error(503, "closed for maintenance");
    }
    if (exchange.getRequestMethod().equals("GET")) {
      return search(exchange.getRequestURI().getQuery().substring("reference=".length()));
    }
    posts++;
    String key = requireNonNull(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
    String reference = json.readValue(body, Bank.Instruction.class).reference();
    return switch (behaviour.faults.poll()) {
      case null -> post(key, reference);
      case Fault fault -> fail(fault, key, reference);
    };
  }

  private Response post(String key, String reference) {
    if (behaviour.decline != null) {
      return behaviour.decline;
    }
    Instant now = clock.instant();
    StoredKey stored = keys.get(key);
    if (stored == null || !now.isBefore(stored.expiresAt())) {
      return store(key, now, accept(reference, now));
    }
    if (now.isBefore(stored.busyUntil())) {
      return Response.error(409, "the first request is still running");
    }
    return behaviour.replay == null ? stored.response() : behaviour.replay;
  }

  private Response fail(Fault fault, String key, String reference) {
    Instant now = clock.instant();
    return switch (fault) {
      case NOT_FORWARDED -> Response.error(502, "no upstream");
      case THROTTLED -> Response.error(429, "too many requests");
      case RESPONSE_LOST -> {
        store(key, now, accept(reference, now));
        yield TIMEOUT;
      }
      case SLOW -> {
        Instant finished = now.plusSeconds(45);
        store(key, finished, accept(reference, finished));
        yield TIMEOUT;
      }
      case ERROR_AFTER_TRANSFER -> {
        accept(reference, now);
        yield store(key, now, BROKEN);
      }
      case ERROR_BEFORE_TRANSFER -> store(key, now, BROKEN);
    };
  }

  private Response accept(String reference, Instant at) {
    var transfer = new Transfer("tr-" + (transfers.size() + 1), reference, at);
    transfers.add(transfer);
    return new Response(201, render(transfer));
  }

  private Response store(String key, Instant busyUntil, Response response) {
    keys.put(key, new StoredKey(busyUntil, clock.instant().plus(behaviour.keyLifetime), response));
    return response;
  }

  private Response search(String reference) {
    behaviour.beforeSearch.run();
    if (behaviour.failingSearches > 0) {
      behaviour.failingSearches--;
      return BROKEN;
    }
    String match =
        transfers.stream()
            .filter(transfer -> transfer.reference().equals(reference) && isSearchable(transfer))
            .findAny()
            .map(this::render)
            .orElse("null");
    return new Response(200, "{\"match\": %s}".formatted(match));
  }

  private boolean isSearchable(Transfer transfer) {
    return hasPassed(behaviour.searchLag, transfer)
        && !(behaviour.searchOmitsPending && stateOf(transfer).equals("pending"));
  }

  private String stateOf(Transfer transfer) {
    return hasPassed(behaviour.pendingFor, transfer) ? behaviour.finalState : "pending";
  }

  private boolean hasPassed(Duration time, Transfer transfer) {
    return !clock.instant().isBefore(transfer.acceptedAt().plus(time));
  }

  private String render(Transfer transfer) {
    return json.writeValueAsString(new Bank.Transfer(transfer.id(), stateOf(transfer)));
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
