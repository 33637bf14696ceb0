package io.quorate.gateway.internal.edge;

import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.HttpLimits;
import io.quorate.gateway.internal.http.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A real server whose responses a test scripts, behind the handlers under test, and a client. */
final class LoopbackServer implements AutoCloseable {
  private final HttpServer server;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private volatile Consumer<Exchange> script = Exchange::reset;

  LoopbackServer(UnaryOperator<Exchange.Handler> handlers) throws IOException {
    server =
        HttpServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            Optional.empty(),
            HttpLimits.defaults(),
            handlers.apply(exchange -> {
              script.accept(exchange);
              return Exchange.Listener.ANSWERED;
            }));
  }

  int port() {
    return server.address().getPort();
  }

  /** Sends a request such as {@code GET /path}, with headers as names and values in turn. */
  HttpResponse<InputStream> send(String line, Consumer<Exchange> response, String... headers)
      throws IOException, InterruptedException {
    script = response;
    String[] parts = line.split(" ", 2);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + parts[1]))
            .method(parts[0], HttpRequest.BodyPublishers.noBody());
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
  }

  @Override
  public void close() {
    client.shutdownNow();
    server.close();
  }
}
