package store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** A proxy in front of the payment service, which records its calls and can respond with 503. */
final class PaymentsProxy implements AutoCloseable {
  record Call(String tx, String attempt, String response) {}

  final Queue<Call> calls = new ConcurrentLinkedQueue<>();
  volatile boolean isDown;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);

  PaymentsProxy(Supplier<URI> payments) throws IOException {
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            if (isDown) {
              exchange.sendResponseHeaders(503, -1);
            } else {
              forward(exchange, payments.get());
            }
          }
        });
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private static boolean isOfTheProtocol(String header) {
    return header.toLowerCase(Locale.ROOT).startsWith("tx-");
  }

  private void forward(HttpExchange exchange, URI payments) throws IOException {
    var headers = exchange.getRequestHeaders();
    var request =
        HttpRequest.newBuilder(payments)
            .POST(HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
    headers.keySet().stream()
        .filter(PaymentsProxy::isOfTheProtocol)
        .forEach(name -> request.header(name, headers.getFirst(name)));
    var response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray()).join();
    byte[] body = response.body();
    String text = new String(body, UTF_8);
    calls.add(new Call(headers.getFirst("Tx-Id"), headers.getFirst("Tx-Attempt"), text));

    response.headers().map().keySet().stream()
        .filter(PaymentsProxy::isOfTheProtocol)
        .forEach(
            name -> exchange.getResponseHeaders().put(name, response.headers().allValues(name)));
    exchange.sendResponseHeaders(response.statusCode(), body.length == 0 ? -1 : body.length);
    if (body.length > 0) {
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    http.shutdownNow();
  }
}
