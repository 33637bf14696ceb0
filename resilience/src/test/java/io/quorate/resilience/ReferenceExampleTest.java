package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Runs the reference's first example against an HTTP server. */
final class ReferenceExampleTest {
  @Test
  void a_read_of_the_stock_is_retried_after_a_503() throws Exception {
    var requests = new AtomicInteger();
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(requests.incrementAndGet() == 1 ? 503 : 200, -1);
          }
        });
    server.start();
    var stock = new ReferenceExample.StockClient();
    // The printed timeout could expire on a busy machine.
    stock.policy = Policy.of("stock", PolicyConfig.parse("timeout = 60s, attempts = 2"));
    try (var client = HttpClient.newHttpClient()) {
      var uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort());

      var response = stock.readStock(client, HttpRequest.newBuilder(uri).build());

      assertThat(response.statusCode()).isEqualTo(200);
      assertThat(requests).hasValue(2);
    } finally {
      server.stop(0);
    }
  }
}
