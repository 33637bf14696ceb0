package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ServerCredentials;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A gRPC server and an HTTP server, with the subscribers that reach them through a gateway. */
final class Pod implements AutoCloseable {
  /** The ways in which a browser subscribes. */
  enum Transport {
    EVENT_STREAM,
    WEB_SOCKET
  }

  private static final String ORIGIN = "Origin: https://shop.example";
  private static final String UPGRADE = "Connection: Upgrade|Upgrade: websocket";

  final Subscriptions grpc;

  /** Responds with its URL, and echoes the lines that are sent through a WebSocket tunnel. */
  final RawUpstream http = new RawUpstream("pod");

  private final List<Wire> streams = new ArrayList<>();
  private final List<Wire> webSockets = new ArrayList<>();

  Pod(ServerCredentials credentials) throws IOException {
    grpc = new Subscriptions(1_000, credentials);
    http.script = this::respond;
  }

  private void respond(Wire.Message request, Wire wire) throws IOException {
    http.requests.clear();
    if (request.all("upgrade").isEmpty()) {
      wire.respond(200, http.url());
      return;
    }
    wire.send("HTTP/1.1 101 X|" + UPGRADE + "||");
    while (true) {
      wire.send(wire.line() + "|");
    }
  }

  /** Opens a subscription. The gateway must route {@code shop.Shop} and {@code /chat} here. */
  void subscribe(MeasuredGateway gateway, Transport transport) throws IOException {
    Wire client = gateway.connect();
    if (transport == Transport.WEB_SOCKET) {
      webSockets.add(client.send(Site.head("GET /chat", ORIGIN, UPGRADE)));
      assertThat(client.head().status()).isEqualTo(101);
    } else {
      streams.add(
          client.send(Site.head("GET /v1/items:watch", ORIGIN, "Accept: text/event-stream")));
      Wire.Message head = client.head();
      assertThat(head.status()).isEqualTo(200);
      assertThat(head.names()).contains("access-control-allow-origin", "x-request-id");
      awaitEvent(client, "hello");
    }
  }

  void assertSubscribersReceiveMessages() throws IOException {
    await("all streams are open").until(() -> grpc.streams.size() == streams.size());
    grpc.broadcast("news");
    for (Wire each : streams) {
      awaitEvent(each, "news");
    }
    for (Wire each : webSockets) {
      assertThat(each.send("ping|").line()).isEqualTo("ping");
    }
  }

  private static void awaitEvent(Wire client, String text) throws IOException {
    for (String chunk = client.chunk(); !chunk.contains(text); chunk = client.chunk()) {
      assertThat(chunk).as("a chunk before the event '%s'", text).isNotEmpty();
    }
  }

  void disconnectSubscribers() throws IOException {
    for (List<Wire> clients : List.of(streams, webSockets)) {
      while (!clients.isEmpty()) {
        clients.removeLast().close();
      }
    }
    await("all streams are cancelled").until(grpc.streams::isEmpty);
  }

  @Override
  public void close() throws IOException {
    try (grpc;
        http) {
      disconnectSubscribers();
    }
  }
}
