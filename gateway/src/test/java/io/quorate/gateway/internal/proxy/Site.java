package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.Gateway;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A gateway from a file, with two upstreams. In the file, {@code $A} and {@code $B} name them. */
final class Site implements AutoCloseable {
  /** The header with the API key of the caller {@code press} in {@link #CALLERS}. */
  static final String KEY = "x-api-key: secret";

  static final String CALLERS =
      "callers: {keys: [{name: press, sha256:"
          + " 2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b}]}\n";

  final RawUpstream a = new RawUpstream("a");
  final RawUpstream b = new RawUpstream("b");
  final Path file;
  private final List<Wire> clients = new CopyOnWriteArrayList<>();
  private @Nullable Gateway gateway;

  Site(Path directory) throws IOException {
    file = directory.resolve("gateway.yaml");
  }

  /** Starts the gateway, or reloads it. */
  void configure(String yaml) throws IOException {
    Files.writeString(
        file, "listen: 127.0.0.1:0\n" + yaml.replace("$A", a.url()).replace("$B", b.url()));
    if (gateway == null) {
      gateway = Gateway.start(file);
    } else {
      gateway.reload(file);
    }
  }

  /** Configures one route for all requests, with the given fields. */
  void route(String fields) throws IOException {
    configure("routes: [{name: web, " + fields + "}]");
  }

  /** Configures the service {@code shop.Shop} on these ports, and waits for its descriptor. */
  void shop(String settings, String fields, int... ports) throws IOException {
    configure(
        "%s\nservices: {name: shop.Shop, heartbeat: 1h, to: %s, %s}"
            .formatted(
                settings,
                IntStream.of(ports).mapToObj(port -> "'127.0.0.1:" + port + "'").toList(),
                fields));
    await().until(() -> !gateway().routes().toString().contains("not known yet"));
  }

  /** Opens event streams together, and reads the first event of each. */
  List<Wire> subscribe(int count) throws IOException {
    List<Wire> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(connect().send(Subscriptions.WATCH));
    }
    for (Wire each : all) {
      assertThat(each.head().status()).isEqualTo(200);
      while (!each.chunk().contains("hello")) {
        /* A heartbeat. */
      }
    }
    return all;
  }

  Gateway gateway() {
    return requireNonNull(gateway);
  }

  Wire connect() throws IOException {
    Wire client =
        new Wire(new Socket(InetAddress.getLoopbackAddress(), gateway().address().getPort()));
    clients.add(client);
    return client;
  }

  /** Sends a request such as {@code GET /a} without a body, on a connection of its own. */
  Wire.Message call(String request, String... headers) throws IOException {
    try (Wire client = connect()) {
      return client.send(head(request, headers)).read();
    }
  }

  /** Returns a request head, for the host {@code shop.example} unless a header names another. */
  static String head(String request, String... headers) {
    String all = Stream.of(headers).map(each -> each + "|").collect(Collectors.joining());
    return request
        + " HTTP/1.1|"
        + (all.startsWith("Host:") ? "" : "Host: shop.example|")
        + all
        + "|";
  }

  @Override
  public void close() throws IOException {
    for (Wire each : clients) {
      each.close();
    }
    a.close();
    b.close();
    if (gateway != null) {
      gateway.close();
    }
  }
}
