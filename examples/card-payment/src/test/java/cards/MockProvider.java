package cards;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.core.tx.codec.Codec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A payment provider on loopback, which remembers idempotency keys for 24 hours. */
final class MockProvider implements AutoCloseable {
  private static final Duration KEY_LIFETIME = Duration.ofHours(24);
  private static final String TOKEN = "test-token";

  /** The fault that requests for a charge meet. */
  enum Fault {
    NONE,
    /** The charge is made, and the connection closes without a response. */
    RESPONSE_LOST,
    /** A proxy responds with 504 while the provider is still working; the key is in use. */
    STILL_RUNNING,
    /** A proxy responds with 504, and has not yet passed the request on. */
    REQUEST_DELAYED
  }

  private record Charge(String key, Payment payment) {}

  private record Response(int status, Instant at) {}

  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final Map<String, Response> responses = new HashMap<>();
  private final Map<String, List<Integer>> ledgers = new HashMap<>();
  private final Set<String> closedReferences = new HashSet<>();
  private final Set<String> keysInUse = new HashSet<>();
  private final List<Charge> inFlight = new ArrayList<>();
  private final List<String> requests = new ArrayList<>();
  private final Set<String> stepHeaders = new TreeSet<>();
  private InstantSource clock = InstantSource.system();
  private Fault fault = Fault.NONE;
  private boolean closesReferences = true;

  MockProvider() throws IOException {
    server.createContext("/", this::handle);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Starts a new test, without faults or recorded requests. */
  synchronized void reset(InstantSource clock) {
    this.clock = clock;
    fault = Fault.NONE;
    closesReferences = true;
    inFlight.clear();
    requests.clear();
    stepHeaders.clear();
  }

  synchronized void inject(Fault fault) {
    this.fault = fault;
  }

  /** Behaves like a provider that forgets a refund for which it found no charge. */
  synchronized void acceptChargesAfterRefunds() {
    closesReferences = false;
  }

  /** Ends the fault, and processes the charges that are still in flight. */
  synchronized void finishCharges() {
    fault = Fault.NONE;
    keysInUse.clear();
    inFlight.forEach(this::charge);
    inFlight.clear();
  }

  /** Returns the amounts booked for a reference; refunds are negative. */
  synchronized List<Integer> ledger(String reference) {
    return List.copyOf(ledgers.getOrDefault(reference, List.of()));
  }

  /** Returns the path and status of each charge and refund, such as {@code /charges 402}. */
  synchronized List<String> requests() {
    return List.copyOf(requests);
  }

  /** Returns the path and name of each idempotency key or {@code Tx-} header that has arrived. */
  synchronized Set<String> stepHeaders() {
    return Set.copyOf(stepHeaders);
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      byte[] body = exchange.getRequestBody().readAllBytes();
      var headers = exchange.getRequestHeaders();
      headers.keySet().stream()
          .filter(name -> name.matches("(?i)idempotency-key|tx-.*"))
          .forEach(name -> stepHeaders.add(path + " " + name));
      if (path.equals("/token")) {
        exchange.sendResponseHeaders(200, TOKEN.length());
        exchange.getResponseBody().write(TOKEN.getBytes(UTF_8));
        return;
      }
      if (!("Bearer " + TOKEN).equals(headers.getFirst("Authorization"))) {
        exchange.sendResponseHeaders(401, -1);
        return;
      }
      Payment payment = Codec.json(Payment.class).decode(body);
      boolean isCharge = path.equals("/charges");
      int status =
          isCharge
              ? receive(new Charge(headers.getFirst("Idempotency-Key"), payment))
              : refund(payment.reference());
      if (isCharge && fault == Fault.RESPONSE_LOST) {
        requests.add(path + " lost");
      } else {
        requests.add(path + " " + status);
        exchange.sendResponseHeaders(status, -1);
      }
    }
  }

  private int receive(Charge charge) {
    if (keysInUse.contains(charge.key())) {
      return 409;
    }
    if (fault == Fault.NONE || fault == Fault.RESPONSE_LOST) {
      return charge(charge);
    }
    if (fault == Fault.STILL_RUNNING) {
      keysInUse.add(charge.key());
    }
    inFlight.add(charge);
    return 504;
  }

  private int charge(Charge charge) {
    Response earlier = responses.get(charge.key());
    if (earlier != null && clock.instant().isBefore(earlier.at().plus(KEY_LIFETIME))) {
      return earlier.status();
    }
    Payment payment = charge.payment();
    boolean isDeclined =
        payment.card().equals("declined") || closedReferences.contains(payment.reference());
    if (!isDeclined) {
      book(payment.reference(), payment.cents());
    }
    int status = isDeclined ? 402 : 201;
    responses.put(charge.key(), new Response(status, clock.instant()));
    return status;
  }

  /** Refunds what is left of a reference's charges, so a repeated refund changes nothing. */
  private int refund(String reference) {
    if (closesReferences) {
      closedReferences.add(reference);
    }
    int balance = ledger(reference).stream().mapToInt(Integer::intValue).sum();
    if (balance > 0) {
      book(reference, -balance);
    }
    return ledger(reference).isEmpty() ? 404 : 200;
  }

  private void book(String reference, int cents) {
    ledgers.computeIfAbsent(reference, none -> new ArrayList<>()).add(cents);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
