package io.quorate.demo.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.google.gson.Gson;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.remote.http.TxConsole;
import io.quorate.core.tx.remote.http.TxHttp;
import io.quorate.demo.check.Finding;
import io.quorate.demo.database.Databases;
import io.quorate.demo.database.Department;
import io.quorate.demo.load.Answers;
import io.quorate.demo.order.Pricing;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.ds.PGSimpleDataSource;

/** Serves the live page, its API and a read-only transaction console, on loopback. */
public final class LivePage implements AutoCloseable {
  private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration CLOSE_POLL_INTERVAL = Duration.ofMillis(50);
  private static final int REQUEST_BYTES_MAX = 1_024;
  private static final Pattern FILE = Pattern.compile("/[a-z]+\\.(html|css|js)");
  private static final Pattern LOOPBACK = Pattern.compile("(127\\.0\\.0\\.1|localhost)(:\\d+)?");

  private record OrderView(String id, String result, long cents, boolean wallet, boolean large) {}

  private final Controls shop;
  private final Answers answers;
  private final Map<String, String> urls;
  private final LiveAudit audit;
  private final StatusClient status = new StatusClient();
  private final Viewers viewers = new Viewers(Ticker.system());
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final JdbcTransactionLog log;
  private final HttpServer server;
  private volatile Snapshot snapshot;
  private volatile boolean isClosing;

  /**
   * Starts serving.
   *
   * @param zipkinUrl the URL of Zipkin, or an empty string if tracing is disabled
   */
  public LivePage(
      int port,
      Controls shop,
      Databases databases,
      Answers answers,
      String shopUrl,
      String zipkinUrl)
      throws IOException, InterruptedException {
    this.shop = shop;
    this.answers = answers;
    this.urls = Map.of("shop", shopUrl, "zipkin", zipkinUrl);
    this.audit = new LiveAudit(databases, answers);
    Monitor monitor = new Monitor(shop, status);
    snapshot = monitor.next();
    PGSimpleDataSource orders = new PGSimpleDataSource();
    orders.setUrl(databases.url(Department.ORDERS));
    log = JdbcTransactionLog.openForDisplay(JdbcLogConfig.builder(orders).build());
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.createContext("/console", TxHttp.console(TxConsole.builder().log("shop", log).build()));
    server.start();
    repeat(audit::run);
    repeat(() -> {
      snapshot = monitor.next();
      return SCRAPE_INTERVAL;
    });
  }

  @FunctionalInterface
  private interface Periodic {
    /** Returns the delay until the next run. */
    Duration run() throws InterruptedException;
  }

  private void repeat(Periodic task) {
    threads.execute(() -> {
      try {
        while (!threads.isShutdown()) {
          Thread.sleep(task.run());
        }
      } catch (InterruptedException closing) {
        Thread.currentThread().interrupt();
      }
    });
  }

  public String url() {
    return String.format(Locale.ROOT, "http://127.0.0.1:%d/", server.getAddress().getPort());
  }

  /** Returns the URL of the console that a page on this port serves. */
  public static String consoleUrl(int port) {
    return String.format(Locale.ROOT, "http://127.0.0.1:%d/console/", port);
  }

  /** Shows the results of the final audit. */
  public void showAudit(List<Finding> findings) {
    audit.setFinal(findings);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getRawPath();
      String host = requireNonNullElse(exchange.getRequestHeaders().getFirst("Host"), "");
      if (!LOOPBACK.matcher(host).matches()) {
        // Prevents DNS rebinding, in which another site's host name resolves to loopback.
        respond(exchange, 403, "plain", "Host: not allowed (expected: 127.0.0.1 or localhost)");
      } else if (!exchange.getRequestMethod().equals(path.equals("/api/action") ? "POST" : "GET")) {
        respond(exchange, 405, "plain", "method: not allowed");
      } else if (path.equals("/api/action")) {
        act(exchange);
      } else if (path.equals("/api/state")) {
        serveState(exchange);
      } else {
        serveFile(exchange, path.equals("/") ? "/index.html" : path);
      }
    }
  }

  private void act(HttpExchange exchange) throws IOException {
    if (!Actions.isSameOrigin(exchange.getRequestHeaders())) {
      respond(
          exchange,
          403,
          "plain",
          "cross-site request rejected; only this page may send actions, as JSON");
      return;
    }
    try {
      Actions.perform(
          new String(exchange.getRequestBody().readNBytes(REQUEST_BYTES_MAX), UTF_8), shop);
      respond(exchange, 200, "json", "{}");
    } catch (IllegalArgumentException invalid) {
      respond(exchange, 400, "plain", String.valueOf(invalid.getMessage()));
    } catch (IllegalStateException | IOException impossible) {
      respond(exchange, 409, "plain", String.valueOf(impossible.getMessage()));
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  private void serveState(HttpExchange exchange) throws IOException {
    boolean isLast = isClosing;
    respond(exchange, 200, "json", state(isLast));
    // Each tab identifies itself by its query.
    viewers.served(requireNonNullElse(exchange.getRequestURI().getRawQuery(), ""), isLast);
  }

  private String state(boolean isLast) {
    List<OrderView> orders =
        answers.latest().stream()
            .map(answer ->
                new OrderView(
                    answer.order().getId(),
                    answer.result().name(),
                    Pricing.cents(answer.order()),
                    Pricing.usesWallet(answer.order()),
                    Pricing.needsApproval(answer.order())))
            .toList();
    return new Gson()
        .toJson(
            Map.of(
                "system",
                snapshot,
                "orders",
                orders,
                "answered",
                answers.count(),
                "invariants",
                audit.invariants(),
                "delay",
                shop.delayMillis(),
                "canary",
                shop.canaryPercent(),
                "urls",
                urls,
                "ended",
                isLast));
  }

  private static void serveFile(HttpExchange exchange, String path) throws IOException {
    Matcher file = FILE.matcher(path);
    try (InputStream content =
        file.matches() ? LivePage.class.getResourceAsStream("page" + path) : null) {
      if (content == null) {
        respond(exchange, 404, "plain", "not found");
      } else {
        String type = file.group(1).equals("js") ? "javascript" : file.group(1);
        respond(exchange, 200, type, new String(content.readAllBytes(), UTF_8));
      }
    }
  }

  private static void respond(HttpExchange exchange, int status, String subtype, String text)
      throws IOException {
    Headers headers = exchange.getResponseHeaders();
    String type = subtype.equals("json") ? "application/json" : "text/" + subtype;
    headers.set("Content-Type", type + "; charset=utf-8");
    headers.set("Content-Security-Policy", "default-src 'self'; frame-ancestors 'none'");
    headers.set("X-Content-Type-Options", "nosniff");
    headers.set("Cache-Control", "no-store");
    byte[] body = text.getBytes(UTF_8);
    exchange.sendResponseHeaders(status, body.length);
    try (OutputStream out = exchange.getResponseBody()) {
      out.write(body);
    }
  }

  /** Stops serving once every open tab has received the last state, with the final audit. */
  @Override
  public void close() {
    isClosing = true;
    try {
      while (viewers.isAnyWaiting()) {
        Thread.sleep(CLOSE_POLL_INTERVAL);
      }
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    }
    server.stop(0);
    threads.shutdownNow();
    status.close();
    log.close();
  }
}
