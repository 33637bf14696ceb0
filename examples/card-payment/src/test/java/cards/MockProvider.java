package cards;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A payment provider on loopback: the idempotency layer and the faults in front of a {@link
 * MockLedger}. It uses the wire format that stripe-java expects, but does not model any one
 * provider.
 */
final class MockProvider implements AutoCloseable {
  static final String API_KEY = "mock-key";

  private static final Duration KEY_LIFETIME = Duration.ofHours(24);
  private static final int KEY_LENGTH_MAX = 64;

  /** A proxy's timeout. */
  private static final Response TIMEOUT = new Response(504, "<h1>Gateway Timeout</h1>");

  private static final Response KEY_IN_USE =
      Response.error(409, "invalid_request_error", "idempotency_key_in_use");

  /** A fault of all changes. Those that it leaves unfinished wait for {@link #finishRequests}. */
  enum Fault {
    NONE,
    /** The request takes effect, but a proxy responds with 504. */
    RESPONSE_LOST,
    /** A proxy responds with 504, and has not yet passed the request on. */
    REQUEST_DELAYED,
    /** A proxy responds with 504 while the provider is still working; the key is in use. */
    STILL_RUNNING,
    /** The provider stores a 500 under the key, and the request takes effect later anyway. */
    STORED_ERROR,
    /** The API key is rejected with 401, for reads too, as during a rotation. */
    UNAUTHORIZED,
    /** Every request gets 503 and has no effect, as during an outage. */
    UNAVAILABLE
  }

  record Response(int status, String body) {
    static Response error(int status, String type, String code) {
      return new Response(
          status,
          """
          {"error": {"type": "%s", "code": "%s", "message": "internal details"}}
          """
              .formatted(type, code));
    }
  }

  private record Request(String key, String operation, String intent, Map<String, String> form) {}

  private record Stored(Request request, Response response, Instant expiry) {}

  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final Map<String, Stored> keys = new HashMap<>();
  private final List<Runnable> unfinished = new ArrayList<>();
  private final List<String> requests = new ArrayList<>();
  private InstantSource clock;
  private MockLedger ledger;
  private Fault fault;
  private Runnable beforeResponse;
  private boolean closesConnection;

  MockProvider() throws IOException {
    server.createContext("/v1/", this::handle);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Starts a new test, without keys, faults or recorded requests. */
  synchronized void reset(InstantSource clock, MockLedger ledger) {
    this.clock = clock;
    this.ledger = ledger;
    fault = Fault.NONE;
    beforeResponse = () -> {};
    keys.clear();
    unfinished.clear();
    requests.clear();
  }

  synchronized void inject(Fault fault) {
    this.fault = fault;
  }

  /** Runs {@code event} once, while the next change's sender is waiting for its response. */
  synchronized void beforeNextResponse(Runnable event) {
    beforeResponse = event;
  }

  /** Closes the connection of the next request instead of responding. */
  synchronized void closeNextConnection() {
    closesConnection = true;
  }

  /** Ends the fault, and processes the requests that are still in flight. */
  synchronized void finishRequests() {
    fault = Fault.NONE;
    unfinished.forEach(Runnable::run);
    unfinished.clear();
  }

  /** Returns the operation and status of each change, such as {@code create 402}. */
  synchronized List<String> requests() {
    return List.copyOf(requests);
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Request request = parse(exchange);
      boolean isRead = exchange.getRequestMethod().equals("GET");
      String credentials = exchange.getRequestHeaders().getFirst("Authorization");
      Response response;
      if (fault == Fault.UNAVAILABLE) {
        response = Response.error(503, "api_error", "unavailable");
      } else if (fault == Fault.UNAUTHORIZED || !("Bearer " + API_KEY).equals(credentials)) {
        response = Response.error(401, "invalid_request_error", "api_key_expired");
      } else {
        response = isRead ? execute(request) : proxy(request);
      }
      if (!isRead) {
        requests.add(request.operation() + " " + response.status());
        Runnable event = beforeResponse;
        beforeResponse = () -> {};
        event.run();
      }
      if (closesConnection) {
        closesConnection = false;
        return;
      }
      byte[] body = response.body().getBytes(UTF_8);
      exchange.getResponseHeaders().set("Connection", "close");
      exchange
          .getResponseHeaders()
          .set("Content-Type", response.equals(TIMEOUT) ? "text/html" : "application/json");
      exchange.sendResponseHeaders(response.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** Parses a request for {@code /v1/payment_intents[/ID[/OPERATION]]} or {@code /v1/refunds}. */
  private static Request parse(HttpExchange exchange) throws IOException {
    Map<String, String> form = new HashMap<>();
    String query = exchange.getRequestURI().getRawQuery();
    String fields =
        query != null ? query : new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    for (String field : fields.split("&")) {
      String[] pair = field.split("=", 2);
      if (pair.length == 2) {
        form.put(URLDecoder.decode(pair[0], UTF_8), URLDecoder.decode(pair[1], UTF_8));
      }
    }
    String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
    String[] path = exchange.getRequestURI().getPath().split("/");
    if (path[2].equals("refunds")) {
      return new Request(
          key, query == null ? "refund" : "refunds", form.get("payment_intent"), form);
    }
    return switch (path.length) {
      case 3 -> new Request(key, "create", "", form);
      case 4 -> new Request(key, "retrieve", path[3], form);
      default -> new Request(key, path[4], path[3], form);
    };
  }

  private Response proxy(Request request) {
    if (fault == Fault.REQUEST_DELAYED) {
      unfinished.add(() -> executeOnce(request));
      return TIMEOUT;
    }
    Response response = executeOnce(request);
    return fault == Fault.RESPONSE_LOST ? TIMEOUT : response;
  }

  private Response executeOnce(Request request) {
    if (request.key().length() > KEY_LENGTH_MAX) {
      return Response.error(400, "invalid_request_error", "key_too_long");
    }
    Stored earlier = keys.get(request.key());
    if (earlier != null && clock.instant().isBefore(earlier.expiry())) {
      return earlier.request().equals(request)
          ? earlier.response()
          : Response.error(400, "idempotency_error", "request_changed");
    }
    if (fault == Fault.STILL_RUNNING) {
      store(request, KEY_IN_USE);
      unfinished.add(() -> store(request, execute(request)));
      return TIMEOUT;
    }
    if (fault == Fault.STORED_ERROR) {
      unfinished.add(() -> execute(request));
      return store(request, Response.error(500, "api_error", "internal"));
    }
    return store(request, execute(request));
  }

  private Response store(Request request, Response response) {
    keys.put(request.key(), new Stored(request, response, clock.instant().plus(KEY_LIFETIME)));
    return response;
  }

  private Response execute(Request request) {
    return request.operation().equals("create")
        ? ledger.create(request.form())
        : ledger.apply(request.operation(), request.intent());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
