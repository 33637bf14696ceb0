package io.quorate.gateway.internal.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bodies, interim and early responses, broken responses and tunnels. */
@Timeout(300)
class ProxyStreamTest {
  private Site site;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    site = new Site(directory);
  }

  @AfterEach
  void stop() throws IOException {
    site.close();
  }

  private static final String[] HANDSHAKE = {
    "Connection: keep-alive, Upgrade", "Upgrade: WebSocket"
  };
  private static final String SWITCHING = "HTTP/1.1 101 X|Connection: Upgrade|Upgrade: websocket|";

  @Test
  void request_and_response_bodies_stream_concurrently() throws Exception {
    site.route("to: $A");
    site.a.readsBodies = false;
    site.a.script =
        (request, wire) -> {
          wire.send("HTTP/1.1 200 OK|Transfer-Encoding: chunked||");
          for (String chunk = wire.chunk(); !chunk.isEmpty(); chunk = wire.chunk()) {
            wire.send("1|" + chunk + "|");
          }
          wire.send("0||");
        };
    Wire client = site.connect().send(Site.head("POST /", "Transfer-Encoding: chunked"));

    assertThat(client.head().status()).isEqualTo(200);
    assertThat(client.send("1|x|").chunk()).isEqualTo("x");
    assertThat(client.send("1|y|").chunk()).isEqualTo("y");
    assertThat(client.send("0||").chunk()).isEmpty();
  }

  @Test
  void bodies_larger_than_the_buffers_arrive_intact() throws Exception {
    site.route("to: $A");
    site.a.script = (request, wire) -> wire.respond(200, request.body());
    String body =
        IntStream.range(0, 400_000).mapToObj(Integer::toString).collect(Collectors.joining(","));

    Wire client =
        site.connect().send(Site.head("PUT /", "Content-Length: " + body.length()) + body);

    assertThat(client.read().body().equals(body)).isTrue();
  }

  @Test
  void responses_without_a_body_keep_both_connections_usable() throws Exception {
    site.route("to: $A");
    site.a.script =
        (request, wire) ->
            wire.send("HTTP/1.1 " + request.target().substring(1) + " X|Content-Length: 7||");
    Wire client = site.connect();

    assertThat(client.send(Site.head("HEAD /200")).head().all("content-length"))
        .containsExactly("7");
    assertThat(client.send(Site.head("GET /304")).head().all("content-length"))
        .containsExactly("7");
    assertThat(client.send(Site.head("GET /204")).head().names())
        .contains("date")
        .doesNotContain("content-length", "transfer-encoding");
    assertThat(client.send(Site.head("HEAD /404")).head().line())
        .isEqualTo("HTTP/1.1 404 Not Found");
    assertThat(site.a.connections).hasSize(1);
  }

  @Test
  void interim_responses_reach_clients_of_both_versions() throws Exception {
    site.route("to: $A");
    site.a.script =
        (request, wire) ->
            wire.send("HTTP/1.1 100 X||HTTP/1.1 103 X|Link: </a>||").respond(200, request.body());
    Wire client =
        site.connect().send(Site.head("POST /", "Expect: 100-continue", "Content-Length: 3"));

    assertThat(client.head().status()).isEqualTo(100);
    assertThat(client.send("tea").head().all("link")).containsExactly("</a>");
    assertThat(client.read().body()).isEqualTo("tea");
    assertThat(site.a.requests.take().names()).doesNotContain("expect");
    assertThat(
            new Http2Wire(site.connect())
                .request("POST", "/", false, "expect", "100-continue")
                .data("tea", true)
                .response()
                .blocks())
        .extracting(block -> block.status().toString())
        .containsExactly("100", "103", "200");
    assertThat(site.connect().send("GET / HTTP/1.0||").rest()).startsWith("HTTP/1.1 200 ");
  }

  @Test
  void early_response_arrives_and_its_connection_is_discarded() throws Exception {
    site.route("to: $A");
    site.a.readsBodies = false;
    site.a.script = (request, wire) -> wire.respond(413, "too large");

    Wire.Message response =
        site.connect().send(Site.head("POST /", "Content-Length: 999999") + "start").read();

    assertThat(response.body()).isEqualTo("too large");
    site.a.closed.acquire();
  }

  @Test
  void body_that_ends_with_its_connection_is_complete() throws Exception {
    site.route("to: $A");
    site.a.script = (request, wire) -> wire.send("HTTP/1.0 200 OK||all of it").close();

    assertThat(site.call("GET /").body()).isEqualTo("all of it");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Content-Length: 9||half",
        "Transfer-Encoding: chunked||4|half|",
        "Transfer-Encoding: chunked||4|half|zz|"
      })
  void truncated_response_is_aborted_and_not_retried(String rest) throws Exception {
    site.route("to: $A");
    site.a.script = (request, wire) -> wire.send("HTTP/1.1 200 OK|" + rest).close();

    assertThatThrownBy(() -> site.call("GET /")).isInstanceOf(IOException.class);
    assertThat(new Http2Wire(site.connect()).request("GET", "/", true).response().isReset())
        .isTrue();
    assertThatThrownBy(() -> site.connect().send("GET / HTTP/1.0||").in.readAllBytes())
        .isInstanceOf(SocketException.class);
    assertThat(site.a.requests).hasSize(3);
  }

  @Test
  void invalid_response_is_a_502_and_its_connection_is_discarded() throws Exception {
    site.route("to: $A");
    for (String response :
        List.of(
            "nonsense||",
            "HTTP/1.1 200 OK|Content-Length: 1|Content-Length: 2||x",
            "HTTP/1.1 200 OK|Content-Length: 1|Transfer-Encoding: chunked||0||",
            "HTTP/1.1 200 OK|Transfer-Encoding: gzip||",
            SWITCHING + "|")) {
      site.a.script = (request, wire) -> wire.send(response);
      assertThat(site.call("GET /").status()).as(response).isEqualTo(502);
      site.a.closed.acquire();
    }
    assertThat(site.a.requests).hasSize(5);
  }

  @Test
  void surplus_bytes_never_become_the_next_response() throws Exception {
    site.route("to: $A");
    site.a.script =
        (request, wire) ->
            wire.send("HTTP/1.1 200 OK|Content-Length: 2||okHTTP/1.1 500 X|X-Surplus: ");
    Wire client = site.connect();

    assertThat(client.send(Site.head("GET /")).read().status()).isEqualTo(200);
    assertThat(client.send(Site.head("GET /")).read().status()).isEqualTo(200);
    assertThat(site.a.connections).hasSize(2);
  }

  @Test
  void client_disconnect_closes_the_upstream_connection() throws Exception {
    site.route("to: $A");
    site.a.script = (request, wire) -> wire.send("HTTP/1.1 200 OK|Transfer-Encoding: chunked||");
    Wire client = site.connect().send(Site.head("GET /"));
    client.head();

    client.close();

    site.a.closed.acquire();
  }

  @Test
  void web_socket_is_tunnelled_in_both_directions() throws Exception {
    site.configure(Site.CALLERS + "routes: [{name: web, to: $A, policy: timeout=5min}]");
    site.a.script = ProxyStreamTest::echoOneFrame;
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean isLast) {
            received.add(text.toString());
            socket.request(1);
            return CompletableFuture.completedFuture(text);
          }
        };
    HttpClient client = HttpClient.newHttpClient();
    try {
      URI uri = URI.create("ws://127.0.0.1:" + site.gateway().address().getPort() + "/chat");
      WebSocket socket =
          client
              .newWebSocketBuilder()
              .header("x-api-key", "secret")
              .buildAsync(uri, listener)
              .get();

      assertThat(received.take()).isEqualTo("hi");
      socket.sendText("tea", true).get();
      assertThat(received.take()).isEqualTo("tea");
      socket.abort();
      site.a.closed.acquire();
    } finally {
      client.shutdownNow();
    }
  }

  /** Accepts a handshake, greets in the same packet, and echoes a short text (RFC 6455). */
  private static void echoOneFrame(Wire.Message request, Wire wire) throws Exception {
    String key =
        request.all("sec-websocket-key").getFirst() + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    String accept =
        Base64.getEncoder()
            .encodeToString(MessageDigest.getInstance("SHA-1").digest(key.getBytes(UTF_8)));
    wire.send(SWITCHING + "Sec-WebSocket-Accept: " + accept + "||\u0081\u0002hi");
    int length = wire.bytes(2).charAt(1) & 0x7f;
    String mask = wire.bytes(4);
    StringBuilder frame = new StringBuilder("\u0081").append((char) length);
    for (int i = 0; i < length; i++) {
      frame.append((char) (wire.in.read() ^ mask.charAt(i % 4)));
    }
    wire.send(frame.toString());
  }

  @Test
  void tunnel_delivers_all_bytes_before_it_closes() throws Exception {
    site.route("to: $A");
    String bytes = "0123456789".repeat(200_000);
    site.a.script =
        (request, wire) -> wire.send(SWITCHING + "|").send(wire.bytes(bytes.length())).close();
    Wire client = site.connect().send(Site.head("GET /", HANDSHAKE));

    assertThat(client.head().headers()).contains("upgrade: websocket", "connection: upgrade");
    assertThat(client.send(bytes).rest().equals(bytes)).isTrue();
  }

  @Test
  void there_is_no_tunnel_without_authentication_and_a_101() throws Exception {
    site.configure(
        Site.CALLERS + "routes: [{name: web, to: $A, rules: [{path: /open, public: true}]}]");
    Wire client = site.connect();

    assertThat(client.send(Site.head("GET /chat", HANDSHAKE)).read().status()).isEqualTo(401);
    assertThat(client.send(Site.head("GET /open", HANDSHAKE)).read().status()).isEqualTo(200);
    assertThat(client.send(Site.head("GET /admin")).read().status()).isEqualTo(401);
    assertThat(site.a.requests).extracting(Wire.Message::target).containsExactly("/open");
  }

  @ParameterizedTest
  @ValueSource(strings = {"h2c", "h2c, websocket"})
  void h2c_is_never_offered_or_tunnelled(String protocols) throws Exception {
    site.route("to: $A");
    site.a.script =
        (request, wire) -> wire.send("HTTP/1.1 101 X|Connection: Upgrade|Upgrade: h2c||");

    Wire.Message response =
        site.call(
            "GET /",
            "Connection: Upgrade, HTTP2-Settings",
            "Upgrade: " + protocols,
            "HTTP2-Settings: h2c");

    assertThat(response.status()).isEqualTo(502);
    assertThat(site.a.requests.take().headers()).noneMatch(header -> header.contains("h2c"));
  }
}
