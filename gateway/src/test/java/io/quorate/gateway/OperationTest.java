package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Operational features: health and metrics endpoints, limits, reloads and filters. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OperationTest {
  private static final Metadata.Key<String> TENANT =
      Metadata.Key.of("x-tenant", Metadata.ASCII_STRING_MARSHALLER);

  private final HttpClient client = HttpClient.newHttpClient();
  private Shop shop;
  private Path file;

  @BeforeAll
  void start() throws IOException {
    shop = new Shop();
  }

  @AfterAll
  void stop() {
    client.shutdownNow();
    shop.close();
  }

  @BeforeEach
  void name(@TempDir Path directory) {
    file = directory.resolve("gateway.yaml");
  }

  private Path write(String first) throws IOException {
    return Files.writeString(
        file,
        """
        %s
        services:
          - name: shop.Shop
            to: dns:///127.0.0.1:%d
            policy: timeout=5min, attempts=1
        """
            .formatted(first, shop.servicePort()));
  }

  private HttpResponse<String> get(int port, String path, String... headers) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), BodyHandlers.ofString());
  }

  @Test
  @Tag("repeat")
  void status_pages_count_requests() throws Exception {
    int status = Ports.reserve();
    try (Gateway gateway = Shop.start(write("listen: 127.0.0.1:0\nstatus: 127.0.0.1:" + status))) {
      int port = gateway.address().getPort();
      get(port, "/v1/items/tea");
      get(port, "/v1/items/tea");
      get(port, "/v2");
      assertThat(get(status, "/health").body()).isEqualTo("ok\n");
      List<String> figures =
          List.of(
              "quorate_gateway_requests_in_flight 0.0",
              "quorate_gateway_request_duration_seconds_count{http_response_status_code=\"200\","
                  + "quorate_gateway_route=\"shop.Shop\",quorate_gateway_version=\"\","
                  + "rpc_grpc_status_code=\"\",rpc_method=\"shop.Shop/GetItem\"} 2",
              "quorate_gateway_request_duration_seconds_count{http_response_status_code=\"404\","
                  + "quorate_gateway_route=\"\",quorate_gateway_version=\"\","
                  + "rpc_grpc_status_code=\"\",rpc_method=\"\"} 1",
              "quorate_resilience_attempt_duration_seconds_count");
      // A request is counted after its response.
      await().untilAsserted(() -> assertThat(get(status, "/metrics").body()).contains(figures));
    }
  }

  @Test
  @Tag("repeat")
  void configured_message_limit_applies_to_responses() throws Exception {
    String path = "/v1/items:watch?count=1&bytes=5000000";
    try (Gateway gateway = Shop.start(write("listen: 127.0.0.1:0"))) {
      int port = gateway.address().getPort();
      assertThat(get(port, "/v1/items/large").statusCode()).isEqualTo(502);
      // A stream may already have begun with 200, one second after the service's headers.
      assertThat(get(port, path).body()).contains("exceeds the message limit");
    }
    try (Gateway gateway = Shop.start(write("listen: 127.0.0.1:0\nlimits: {message: 8MiB}"))) {
      assertThat(get(gateway.address().getPort(), path).body()).hasSizeGreaterThan(5_000_000);
    }
  }

  @Test
  void reload_updates_docs_and_cors_but_rejects_a_new_listen_address() throws Exception {
    try (Gateway gateway = Shop.start(write("listen: 127.0.0.1:0"))) {
      int port = gateway.address().getPort();
      assertThat(get(port, "/docs").statusCode()).isEqualTo(404);
      gateway.reload(write("listen: 127.0.0.1:0\ndocs: /docs\ncors: https://shop.example"));
      assertThat(get(port, "/docs", "origin", "https://shop.example").headers().map())
          .containsKey("access-control-allow-origin");
      assertThatThrownBy(() -> gateway.reload(write("listen: 127.0.0.1:1")))
          .isInstanceOf(GatewayConfigException.class)
          .hasMessage(
              file
                  + ": listen, status, tls or limits have changed"
                  + "; restart the gateway to apply them");
      assertThat(get(port, "/docs").statusCode()).isEqualTo(200);
    }
  }

  /** Refuses one tenant, and tells the service about the others. */
  static class TenantFilter implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          if ("7".equals(headers.get(TENANT))) {
            throw Status.PERMISSION_DENIED.withDescription("not this one").asRuntimeException();
          }
          headers.put(TENANT, "checked");
          super.start(listener, headers);
        }
      };
    }
  }

  @Test
  void filter_refuses_a_call_or_changes_its_headers() throws Exception {
    try (Gateway gateway = Shop.start(write("listen: 127.0.0.1:0"), new TenantFilter())) {
      int port = gateway.address().getPort();
      assertThat(get(port, "/v1/items/tea").headers().firstValue("seen-x-tenant"))
          .hasValue("checked");
      HttpResponse<String> refused = get(port, "/v1/items/tea", "x-tenant", "7");
      assertThat(refused.statusCode()).isEqualTo(403);
      assertThat(refused.body()).isEqualTo("{\"code\":7,\"message\":\"not this one\"}");
    }
  }
}
