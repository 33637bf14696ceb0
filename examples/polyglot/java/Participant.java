import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A stock service that takes part in Quorate's sagas and TCC transactions over HTTP. It needs only
 * a JDK: {@code java Participant.java PORT STOCK}.
 */
@SuppressWarnings("DefaultPackage") // A single-file program.
public final class Participant {
  private static final int BODY_BYTES_MAX = 64;
  private static final Pattern TRACEPARENT =
      Pattern.compile("00-([0-9a-f]{32})-[0-9a-f]{16}-[0-9a-f]{2}");

  private final Stock stock;

  private Participant(Stock stock) {
    this.stock = stock;
  }

  public static void main(String[] args) {
    try {
      if (args.length != 2) {
        throw new Malformed("arguments", String.join(" ", args), "PORT STOCK");
      }
      int port = (int) Call.number("PORT", args[0], 0, 65_535);
      new Participant(new Stock(Call.number("STOCK", args[1], 0, Long.MAX_VALUE))).listen(port);
    } catch (Malformed | IOException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  private void listen(int port) throws IOException {
    // The JDK's server takes its limits from system properties. The times are in seconds.
    System.setProperty("sun.net.httpserver.maxReqTime", "10");
    System.setProperty("sun.net.httpserver.maxRspTime", "10");
    System.setProperty("sun.net.httpserver.maxReqHeaderSize", "8192");
    InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    HttpServer server = HttpServer.create(new InetSocketAddress(loopback, port), 0);
    // Without an executor, one thread reads all requests, and a slow client blocks the others.
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", this::serve);
    System.out.println("listening on http://127.0.0.1:" + server.getAddress().getPort());
    server.start();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      Response response = route(exchange);
      byte[] body = response.body().getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      response.headers().forEach(exchange.getResponseHeaders()::set);
      exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Response route(HttpExchange exchange) throws IOException {
    String method = exchange.getRequestMethod();
    return switch (exchange.getRequestURI().getPath()) {
      case "/effects" -> method.equals("GET") ? Response.ok(stock.effects()) : Response.only("GET");
      case "/try" -> transact(Phase.TRY, exchange);
      case "/confirm" -> transact(Phase.CONFIRM, exchange);
      case "/cancel" -> transact(Phase.CANCEL, exchange);
      default -> Response.error(404, "");
    };
  }

  private Response transact(Phase phase, HttpExchange exchange) throws IOException {
    if (!exchange.getRequestMethod().equals("POST")) {
      return Response.only("POST");
    }
    byte[] body = exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
    if (body.length > BODY_BYTES_MAX) {
      return Response.error(413, "body: too long (expected: at most " + BODY_BYTES_MAX + " bytes)");
    }
    Call call;
    try {
      call = Call.parse(phase, exchange.getRequestHeaders(), new String(body, UTF_8));
    } catch (Malformed e) {
      return Response.error(400, e.getMessage());
    }
    Response response = stock.apply(call);
    // The row is stored by now. With a database, send the receipt only after the commit.
    String receipt = response.receipt() + " " + call.key() + "/" + phase.name();
    exchange.getResponseHeaders().set("Tx-Receipt", receipt);
    System.err.println(
        call.key() + " " + phase + " " + response.status() + " trace=" + traceId(exchange));
    return response;
  }

  /** Returns the W3C trace ID, or "-". An invalid trace context must not fail the request. */
  private static String traceId(HttpExchange exchange) {
    String header = exchange.getRequestHeaders().getFirst("traceparent");
    Matcher trace = TRACEPARENT.matcher(header == null ? "" : header);
    return trace.matches() ? trace.group(1) : "-";
  }

  enum Phase {
    TRY,
    CONFIRM,
    CANCEL;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A validated request. The key is {@code ID#BRANCH}, which is unique as no branch has a '#'. */
  record Call(String key, Phase phase, long epoch, long quantity) {
    static Call parse(Phase phase, Map<String, List<String>> headers, String body)
        throws Malformed {
      String id = name("Tx-Id", one(headers, "Tx-Id"), 128);
      String branch = name("Tx-Branch", one(headers, "Tx-Branch"), 64);
      if (branch.contains("#")) {
        throw new Malformed("Tx-Branch", branch, "no #");
      }
      String declared = one(headers, "Tx-Phase");
      if (!declared.equals(phase.toString())) {
        throw new Malformed("Tx-Phase", declared, phase + ", as in the path");
      }
      long epoch = number("Tx-Epoch", one(headers, "Tx-Epoch"), 0, Long.MAX_VALUE);
      return new Call(id + "#" + branch, phase, epoch, number("body", body, 1, Long.MAX_VALUE));
    }

    private static String one(Map<String, List<String>> headers, String field) throws Malformed {
      List<String> values = headers.getOrDefault(field, List.of());
      if (values.size() != 1) {
        throw new Malformed(field, String.join(", ", values), "exactly one such header");
      }
      return values.get(0);
    }

    private static String name(String field, String value, int lengthMax) throws Malformed {
      if (value.length() > lengthMax || !value.matches("[!-~]+")) {
        throw new Malformed(field, value, "1 to " + lengthMax + " visible ASCII characters");
      }
      return value;
    }

    static long number(String field, String value, long min, long max) throws Malformed {
      if (value.matches("[0-9]+") && new BigInteger(value).bitLength() < Long.SIZE) {
        long number = Long.parseLong(value);
        if (min <= number && number <= max) {
          return number;
        }
      }
      throw new Malformed(field, value, min + " to " + max + " in decimal digits");
    }
  }

  /** Input that breaks a rule. */
  static final class Malformed extends Exception {
    private static final long serialVersionUID = 1;

    Malformed(String field, String value, String rule) {
      super(field + ": \"" + value + "\" (expected: " + rule + ")");
    }
  }

  /**
   * An HTTP response. The coordinator treats any error as an unknown outcome, and retries.
   *
   * @param receipt the effect on the stock, which is sent only for a call that reached the barrier
   */
  record Response(int status, Map<String, String> headers, String body, String receipt) {
    static Response ok(String result) {
      return new Response(200, Map.of(), result, "applied");
    }

    static Response nothingToUndo() {
      return new Response(200, Map.of(), "", "empty");
    }

    static Response refused(String reason) {
      return new Response(409, Map.of("Tx-Refused", "true"), reason, "refused");
    }

    static Response conflict(String fact) {
      return new Response(409, Map.of("Tx-Conflict", "true"), fact, "rolled-back");
    }

    static Response only(String method) {
      return new Response(405, Map.of("Allow", method), "", "rolled-back");
    }

    static Response error(int status, String message) {
      return new Response(status, Map.of(), message, "rolled-back");
    }
  }

  /**
   * The stock and its barrier. One lock covers both, so a call and its effect are recorded
   * atomically. Both are in memory; a real service keeps them in one database.
   */
  static final class Stock {
    private enum State {
      NEW,
      TRIED,
      CONFIRMED,
      CANCELLED,
      CANCELLED_BEFORE_TRY,
      REFUSED
    }

    /** A row of the barrier. */
    private static final class Branch {
      State state = State.NEW;
      long epoch;
      long quantity;
      String refusal = "";
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final Map<String, Branch> branches = new HashMap<>();
    private long free;
    private long held;
    private long sold;

    Stock(long free) {
      this.free = free;
    }

    String effects() {
      lock.lock();
      try {
        return "free=" + free + " held=" + held + " sold=" + sold;
      } finally {
        lock.unlock();
      }
    }

    Response apply(Call call) {
      lock.lock();
      try {
        Branch branch = branches.getOrDefault(call.key(), new Branch());
        if (call.epoch() < branch.epoch) {
          return Response.error(500, "superseded by epoch " + branch.epoch);
        }
        branch.epoch = call.epoch();
        Response response =
            switch (call.phase()) {
              case TRY -> reserve(branch, call.quantity());
              case CONFIRM -> confirm(branch);
              case CANCEL -> cancel(branch);
            };
        if (branch.state != State.NEW) {
          branches.put(call.key(), branch);
        }
        return response;
      } finally {
        lock.unlock();
      }
    }

    private Response reserve(Branch branch, long quantity) {
      return switch (branch.state) {
        case NEW -> {
          if (quantity > free) {
            branch.state = State.REFUSED;
            branch.refusal = quantity + " requested, " + free + " free";
            yield Response.refused(branch.refusal);
          }
          branch.state = State.TRIED;
          branch.quantity = quantity;
          free -= quantity;
          held += quantity;
          yield Response.ok("held " + quantity);
        }
        case TRIED, CONFIRMED -> Response.ok("held " + branch.quantity);
        case CANCELLED, CANCELLED_BEFORE_TRY -> Response.refused("cancelled");
        case REFUSED -> Response.refused(branch.refusal);
      };
    }

    private Response confirm(Branch branch) {
      return switch (branch.state) {
        case NEW -> Response.conflict("never tried");
        case TRIED -> {
          branch.state = State.CONFIRMED;
          held -= branch.quantity;
          sold += branch.quantity;
          yield Response.ok("sold " + branch.quantity);
        }
        case CONFIRMED -> Response.ok("sold " + branch.quantity);
        case CANCELLED -> Response.conflict("cancelled");
        case CANCELLED_BEFORE_TRY -> Response.conflict("cancelled before it was tried");
        case REFUSED -> Response.conflict("refused");
      };
    }

    private Response cancel(Branch branch) {
      return switch (branch.state) {
        case NEW -> {
          // The try may still be in flight, and must be refused when it arrives.
          branch.state = State.CANCELLED_BEFORE_TRY;
          yield Response.nothingToUndo();
        }
        case TRIED -> {
          branch.state = State.CANCELLED;
          held -= branch.quantity;
          free += branch.quantity;
          yield Response.ok("released " + branch.quantity);
        }
        case CONFIRMED -> Response.conflict("confirmed");
        case CANCELLED -> Response.ok("released " + branch.quantity);
        case CANCELLED_BEFORE_TRY, REFUSED -> Response.nothingToUndo();
      };
    }
  }
}
