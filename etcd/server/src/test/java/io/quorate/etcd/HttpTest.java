package io.quorate.etcd;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.junit.EtcdExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** HTTP on the client port. The differential tests compare the JSON with that of etcd. */
@Timeout(300)
class HttpTest {
  @RegisterExtension static final EtcdExtension ETCD = EtcdExtension.of(1);
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private static HttpResponse<String> send(String method, String path, String body)
      throws Exception {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create(ETCD.cluster().endpoints().getFirst() + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static Socket raw(String text) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), ETCD.cluster().port(1));
    socket.getOutputStream().write(text.getBytes(UTF_8));
    return socket;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          GET  | /version           |                | 200 | {"etcdserver":"3.4.38","etcdcluster":"3.4.0"}
          GET  | /metrics           |                | 200 | etcd_server_has_leader 1
          GET  | /other             |                | 404 | not found
          POST | /health            |                | 405 | Method Not Allowed
          GET  | /v3/kv/range       |                | 405 | Method Not Allowed
          POST | /v3/kv/other       | {}             | 404 | Not Found
          POST | /v3/kv/put         | {}             | 400 | "message":"etcdserver: key is not provided","code":3
          POST | /v3/kv/put         | {"key":        | 400 | "code":3
          POST | /v3/kv/put         | {"key":"?"}    | 400 | "code":3
          POST | /v3/kv/put         | [1]            | 400 | "code":3
          POST | /v3beta/kv/range   | {"key":"YQ=="} | 200 | "revision":"
          POST | /v3/lease/revoke   | {"ID":1}       | 404 | requested lease not found
          POST | /v3/watch          | {}             | 501 | call it with a gRPC client
          """)
  void a_request_gets_its_status_and_body(
      String method, String path, @Nullable String body, int status, String part) throws Exception {
    HttpResponse<String> response = send(method, path, body == null ? "" : body);
    assertThat(response.body()).contains(part);
    assertThat(response.statusCode()).isEqualTo(status);
  }

  @Test
  void json_and_grpc_clients_share_the_port_and_the_keys() throws Exception {
    assertThat(send("POST", "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}").statusCode())
        .isEqualTo(200);
    try (Client client = new Client(ETCD.cluster().port(1))) {
      assertThat(client.get("a")).isEqualTo("b");
    }
  }

  @Test
  void health_reports_an_alarm_unless_the_probe_excludes_it() throws Exception {
    send("POST", "/v3/maintenance/alarm", "{\"action\":\"ACTIVATE\",\"alarm\":\"NOSPACE\"}");
    assertThat(send("GET", "/health", "").statusCode()).isEqualTo(503);
    // A probe has a timeout, which a busy machine may exceed.
    await()
        .until(
            () -> send("GET", "/health?serializable=true&exclude=NOSPACE", "").statusCode() == 200);
    send("POST", "/v3/maintenance/alarm", "{\"action\":\"DEACTIVATE\",\"alarm\":\"NOSPACE\"}");
  }

  @ParameterizedTest
  @CsvSource({
    "'POST /v3/kv/put HTTP/1.1~Connection: close~Content-Length: 99999999~~', HTTP/1.1 413",
    "'nonsense~~', HTTP/1.1 400",
    "'GET /health?a=%zz HTTP/1.0~~', HTTP/1.1 400",
    "'GET /version HTTP/1.0~~GET /version HTTP/1.0~~', HTTP/1.1 200"
  })
  void an_unusual_request_gets_one_response_and_the_connection_closes(String text, String start)
      throws Exception {
    try (Socket socket = raw(text.replace("~", "\r\n"))) {
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .startsWith(start)
          .containsOnlyOnce("HTTP/1.1");
    }
  }

  @Test
  void a_client_that_disconnects_leaves_the_queue_of_a_lock() throws Exception {
    String lock = "{\"name\":\"YQ==\"}";
    assertThat(send("POST", "/v3/lock/lock", lock).statusCode()).isEqualTo(200);
    Socket waiter =
        raw(
            "POST /v3/lock/lock HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(lock.length(), lock));
    try (waiter) {
      awaitKeys(2);
    }
    awaitKeys(1);
  }

  private static void awaitKeys(int count) {
    String all = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";
    await()
        .until(
            () -> send("POST", "/v3/kv/range", all).body(),
            body -> body.contains("\"count\":\"" + count + "\""));
  }
}
