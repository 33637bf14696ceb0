package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.BindableService;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.quorate.gateway.internal.status.GrpcTimeout;
import io.quorate.gateway.shop.GetItemRequest;
import io.quorate.gateway.shop.ShopGrpc;
import io.quorate.gateway.shop.ShopProto;
import io.quorate.gateway.tool.GatewayTool;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.testkit.tls.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings of gRPC routes, and their protection against invalid or slow clients. */
@Timeout(300)
class RouteTest {
  private static final String TEA = "/v1/items/tea";
  private static final String GET_ITEM = "/shop.Shop/GetItem";
  private static final String WEB = "application/grpc-web";
  private static final String EMPTY_MESSAGE = "\0\0\0\0\0";
  private static final String QUICK_BREAKER =
      "policy: 'timeout=5min, attempts=1, window=10, windowMin=5, openFirst=5min, openMax=5min'";

  private final List<Server> servers = new ArrayList<>();
  private final List<Gateway> gateways = new ArrayList<>();
  private Shop shop;
  private Path files;
  private int servicePort;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    shop = new Shop();
    files = directory;
    servicePort = shop.servicePort();
  }

  @AfterEach
  void stop() {
    shop.close();
    gateways.forEach(Gateway::close);
    servers.forEach(Server::shutdownNow);
  }

  private Path write(String top, String route) throws IOException {
    String text =
        "listen: 127.0.0.1:0\n%s\nservices:\n- name: shop.Shop\n  to: HERE\n  %s\n"
            .formatted(top, route);
    return Files.writeString(
        files.resolve("gateway.yaml"), text.replace("HERE", "dns:///127.0.0.1:" + servicePort));
  }

  private void serve(String top, String route) throws IOException {
    gateways.add(Shop.start(write(top, route)));
  }

  private HttpRequest.Builder request(String path) {
    return Shop.request(gateways.getLast(), path);
  }

  private HttpResponse<String> get(String path) throws Exception {
    return shop.send(request(path));
  }

  private HttpResponse<String> post(String path, String type, String body) throws Exception {
    return shop.send(
        request(path).header("content-type", type).POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  private Socket send(String text) throws IOException {
    Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), gateways.getLast().address().getPort());
    socket.getOutputStream().write(text.getBytes(UTF_8));
    return socket;
  }

  private static String rest(Socket socket) throws IOException {
    try (socket) {
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void headers_are_set_and_removed_in_both_directions() throws Exception {
    serve(
        "",
        "headers: {request: {set: {X-Tenant: a}, remove: cookie}, response: {set: {cache-control:"
            + " no-store}, remove: [x-tenant]}}");
    String trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    assertThat(
            shop.send(request(TEA).headers("x-tenant", "b", "cookie", "c=d", "traceparent", trace))
                .headers()
                .map())
        .containsEntry("seen-x-tenant", List.of("a"))
        .containsEntry("seen-traceparent", List.of(trace))
        .containsEntry("cache-control", List.of("no-store"))
        .doesNotContainKeys("seen-cookie", "x-tenant");
    assertThat(get("/v1/items/none").headers().firstValue("cache-control")).hasValue("no-store");
  }

  @Test
  void header_that_grpc_cannot_carry_is_left_out() throws Exception {
    serve("", "");
    assertThat(shop.send(request(TEA).headers("x-a!b", "c", "x-d", "e")).headers().map())
        .containsKey("seen-x-d")
        .doesNotContainKey("seen-x-a!b");
  }

  @Test
  void unescaped_utf_8_in_a_path_is_preserved() throws Exception {
    serve("", "");
    assertThat(rest(send("GET /v1/items/茶 HTTP/1.0\r\n\r\n"))).contains("\"items/茶\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", QUICK_BREAKER})
  void invalid_requests_are_rejected_without_opening_the_breaker(String policy) throws Exception {
    serve("limits: {message: 64KiB}", "descriptors: " + descriptors() + "\n  " + policy);
    for (int i = 0; i < 5; i++) {
      assertThat(get(TEA + "?terse=x").statusCode()).isEqualTo(400);
      assertThat(post("/v1/items", "application/json", "{").statusCode()).isEqualTo(400);
      assertThat(post("/v1/items:add", "application/json", "[{},]").statusCode()).isEqualTo(400);
      assertThat(post("/v1/items", "application/json", " ".repeat(65_537)).statusCode())
          .isEqualTo(413);
      assertThat(post(GET_ITEM, WEB, "").body()).contains("has no message");
      assertThat(post(GET_ITEM, WEB, EMPTY_MESSAGE.repeat(2)).body())
          .contains("has several messages");
    }
    assertThat(get(TEA).statusCode()).isEqualTo(200);
  }

  private Path descriptors() throws IOException {
    return Files.write(
        files.resolve("shop.pb"),
        FileDescriptorSet.newBuilder()
            .addFile(ShopProto.getDescriptor().toProto())
            .build()
            .toByteArray());
  }

  @Test
  @Tag("repeat")
  void short_client_deadlines_do_not_open_the_breaker() throws Exception {
    serve("", QUICK_BREAKER);
    for (String timeout : List.of("1n", "1m", "20m")) {
      for (int i = 0; i < 8; i++) {
        assertThat(
                shop.send(request("/v1/items/slow").header("grpc-timeout", timeout)).statusCode())
            .isEqualTo(504);
      }
    }

    assertThat(shop.send(request(TEA).header("grpc-timeout", "2M")).statusCode()).isEqualTo(200);
  }

  @Test
  void service_behind_a_policy_gets_the_deadline_of_the_client() throws Exception {
    serve("", "policy: timeout=3600s, attemptTimeout=3600s");
    String seen =
        shop.send(request(TEA).header("grpc-timeout", "50S"))
            .headers()
            .firstValue("seen-grpc-timeout")
            .orElseThrow();

    assertThat(GrpcTimeout.parse(seen).orElseThrow()).isLessThan(Duration.ofSeconds(50));
  }

  @Test
  @Tag("integration")
  void stalled_request_body_gets_408() throws Exception {
    serve("limits: {idle: 1s}", "");
    String request = "POST /v1/items HTTP/1.1\r\nhost: a\r\ncontent-length: 9\r\n\r\n{";
    // If this thread stalls before it writes, the connection is closed as idle, without a response.
    String response =
        await()
            .ignoreException(SocketException.class)
            .until(() -> rest(send(request)), received -> !received.isEmpty());
    assertThat(response).startsWith("HTTP/1.1 408");
  }

  @Test
  void large_requests_share_a_memory_limit() throws Exception {
    serve("limits: {message: 256KiB, memory: 256KiB}", "");
    String large = " ".repeat(250_000) + "{}";
    UnknownFieldSet padding =
        UnknownFieldSet.newBuilder()
            .mergeLengthDelimitedField(15, ByteString.copyFrom(new byte[200_000]))
            .build();
    ManagedChannel channel = Shop.channel(gateways.getLast().address().getPort());
    var held =
        ShopGrpc.newFutureStub(channel)
            .getItem(
                GetItemRequest.newBuilder()
                    .setName("items/held")
                    .setUnknownFields(padding)
                    .build());
    shop.service.isHeld.await();

    assertThat(post("/v1/items", "application/json", large).statusCode()).isEqualTo(503);
    assertThat(post("/v1/items", "application/json", "{}").statusCode()).isEqualTo(200);
    shop.service.release();
    held.get();
    channel.shutdownNow();
    assertThat(post("/v1/items", "application/json", large).statusCode()).isEqualTo(200);
    assertThat(
            post(
                    "/v1/items:add",
                    "application/x-ndjson",
                    (" ".repeat(9_999) + "{\"left\":1}\n").repeat(200))
                .body())
        .isEqualTo("{\"added\":200}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "text/event-stream;q=0, */* | application/json",
            "application/json, application/x-ndjson; q=0.5 | application/json",
        "application/json;q=0.1, Application/X-NDJSON | application/x-ndjson",
            "application/json, text/event-stream | text/event-stream"
      })
  void accept_weights_select_the_stream_framing(String accept, String type) throws Exception {
    assertThat(
            shop.send(shop.request("/v1/items:watch?count=1").header("accept", accept))
                .headers()
                .firstValue("content-type"))
        .hasValue(type);
  }

  @Test
  void unsupported_encoding_or_http_method_is_rejected() throws Exception {
    serve("", "");
    assertThat(post(GET_ITEM, WEB + "+json", EMPTY_MESSAGE).statusCode()).isEqualTo(415);
    assertThat(shop.send(request(GET_ITEM).header("content-type", WEB)).statusCode())
        .isEqualTo(405);
    assertThat(
            shop.send(
                    request("/v1/items")
                        .header("content-encoding", "br")
                        .POST(HttpRequest.BodyPublishers.ofString("{}")))
                .statusCode())
        .isEqualTo(415);
  }

  @Test
  void service_without_descriptors_is_passed_through() throws Exception {
    serve("", "descriptors: none");
    assertThat(post(GET_ITEM, WEB, EMPTY_MESSAGE).body()).contains("grpc-status: 0");
    assertThat(get(TEA).statusCode()).isEqualTo(404);
  }

  @Test
  void catch_all_route_cannot_bypass_access_control() throws Exception {
    serve("callers: {keys: []}", "\n- {name: '*', to: 'HERE', public: true}");

    assertThat(post("/grpc.reflection.v1.ServerReflection/ServerReflectionInfo", WEB, "").body())
        .contains("grpc-status: 0");
    assertThat(post(GET_ITEM, WEB, EMPTY_MESSAGE).body()).contains("grpc-status: 16");
    for (String path :
        List.of(
            "/shop.shop/GetItem",
            "/shop%2EShop/GetItem",
            "/a/..%2Fshop.Shop%2FGetItem",
            "/a/../shop.Shop/GetItem")) {
      assertThat(post(path, WEB, EMPTY_MESSAGE).body()).contains(": no such method");
    }
  }

  private void startService(ServerCredentials credentials, BindableService reflection)
      throws IOException {
    servers.add(
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0), credentials)
            .addService(shop.service)
            .addService(reflection)
            .build()
            .start());
    servicePort = servers.getLast().getPort();
  }

  @Test
  @SuppressWarnings("deprecation") // Older servers implement only v1alpha.
  void descriptor_lookup_falls_back_to_v1alpha_reflection() throws Exception {
    startService(
        InsecureServerCredentials.create(),
        io.grpc.protobuf.services.ProtoReflectionService.newInstance());
    serve("", "");
    assertThat(get(TEA).statusCode()).isEqualTo(200);
  }

  @Tag("integration")
  @Test
  void upstream_mutual_tls_verifies_both_sides() throws Exception {
    Certificates.make(files, "shop", "dns:shop.example");
    Certificates.make(files, "own", "dns:gateway.example");
    startService(
        TlsServerCredentials.newBuilder()
            .keyManager(files.resolve("shop.crt").toFile(), files.resolve("shop.key").toFile())
            .trustManager(files.resolve("own.crt").toFile())
            .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
            .build(),
        ProtoReflectionServiceV1.newInstance());
    String tls = "tls: {trust: shop.crt, name: shop.example, certificates: own.crt, key: own.key}";
    serve("", tls);
    Gateway gateway = gateways.getLast();
    assertThat(get(TEA).statusCode()).isEqualTo(200);

    assertThatThrownBy(() -> gateway.reload(write("", tls.replace("own.key", "shop.key"))))
        .hasMessageContaining("shop.key: the private key does not match");
    assertThatThrownBy(
            () -> Gateway.routes(write("tls: {certificates: own.crt, key: shop.key}", tls)))
        .hasMessageContainingAll("gateway.yaml:2:", "the private key does not match");
    gateway.reload(write("", tls.replace("shop.example", "other.example")));
    assertThat(get(TEA).statusCode()).isEqualTo(503);
    gateway.reload(write("", tls));
    Files.write(files.resolve("shop.crt"), Files.readAllBytes(files.resolve("own.crt")));
    gateway.reload(write("", tls));
    assertThat(get(TEA).statusCode()).isEqualTo(503);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | headers: {request: {set: {quorate-caller: a}}} | :6:29:"
            + " services[0].headers.request.set",
        "'' | headers: {response: {set: {a: \"b\\r\\nc: d\"}}} | (expected: printable ASCII)",
        "'' | tls: {key: a} | (expected: both or none)",
        "'' | tls: {trust: a} | a: cannot be read",
        "'' | canary: {to: \"dns:///a b\", percent: 1} | :4:3: shop.Shop",
        "'' | http: {method: GetItem, get: v1} | :6:32: services[0].http.get",
        "'' | '\n- {name: shop.Shop, to: a}' | (expected: each service once)",
        "cors: https://shop.example/ | '' | (expected: an origin without a path",
        "tls: {certificates: a, key: b} | '' | :2:21: tls.certificates",
        "limits: {memory: 1MiB} | '' | (expected: room for the largest message)"
      })
  void validation_rejects_invalid_settings_before_startup(
      String top, String route, String message) {
    assertThatThrownBy(() -> Gateway.routes(write(top, route)))
        .isInstanceOf(GatewayConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  @Tag("integration")
  void terminated_process_completes_and_logs_its_last_call() throws Exception {
    Path log = files.resolve("log");
    int status = Shop.late().port();
    Path file = write("status: 127.0.0.1:" + status, "descriptors: " + descriptors());
    try (ChildProcess process =
            Command.java(
                    GatewayTool.class,
                    Command.SHORT_LIVED,
                    "-Dorg.slf4j.simpleLogger.defaultLogLevel=info")
                .with("--config", file)
                .logTo(log)
                .start();
        Socket client =
            new Socket(
                InetAddress.getLoopbackAddress(),
                Integer.parseInt(
                    process.awaitReady("gateway: listening on").replaceAll(".*:", "")))) {
      client.getOutputStream().write("GET /v1/items/held HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      shop.service.isHeld.await();

      process.terminate();
      URI health = URI.create("http://127.0.0.1:" + status + "/health");
      await().until(() -> shop.send(HttpRequest.newBuilder(health)).statusCode() == 503);
      shop.service.release();

      assertThat(rest(client)).startsWith("HTTP/1.1 200");
      process.awaitExit();
      assertThat(Files.readString(log))
          .containsPattern(
              "(?m)^[\\d-]+T[\\d:]+\\.\\d{3}Z INFO gateway.access .* path=/v1/items/held .*"
                  + " status=200");
    }
  }
}
