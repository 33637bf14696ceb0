package io.quorate.gateway.internal.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.HandlerServer;
import io.quorate.gateway.internal.http.Head;
import java.io.IOException;
import java.net.http.HttpHeaders;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Origin patterns and credentials, in front of an upstream that allows everything. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CorsPolicyTest {
  private HandlerServer server;

  @BeforeAll
  void start() throws IOException {
    Set<String> origins =
        Stream.of("https://*.Shop.example:443", "http://*.localhost:3000", "http://old.example:80")
            .map(Cors::origin)
            .collect(Collectors.toSet());
    Cors with =
        new Cors(
            new Cors.Config(origins, Cors.Credentials.ALLOWED),
            CorsPolicyTest::upstream,
            exchange -> null);
    Cors without =
        new Cors(
            new Cors.Config(origins, Cors.Credentials.DENIED),
            CorsPolicyTest::upstream,
            exchange -> null);
    server =
        new HandlerServer(exchange ->
            ("/".contentEquals(exchange.request().path()) ? with : without).handle(exchange));
  }

  @AfterAll
  void stop() {
    server.close();
  }

  private static Exchange.Listener upstream(Exchange exchange) {
    exchange.headers(
        Head.empty()
            .status("204")
            .add("access-control-allow-origin", "*")
            .add("access-control-allow-credentials", "true")
            .add("access-control-allow-methods", "*")
            .add("access-control-allow-headers", "*")
            .add("access-control-expose-headers", "x-upstream")
            .add("access-control-max-age", "5")
            .add("vary", "Origin")
            .add("set-cookie", "a=b")
            .add("x-total", "3"),
        true);
    return Exchange.Listener.ANSWERED;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://www.shop.example",
        "https://a.b.shop.example",
        "http://app.localhost:3000",
        "http://old.example"
      })
  void matching_origin_is_allowed_once(String origin) throws Exception {
    HttpHeaders headers = server.send("GET", "/", "origin", origin).headers();
    assertThat(headers.allValues("access-control-allow-origin")).containsExactly(origin);
    assertThat(headers.allValues("access-control-allow-credentials")).containsExactly("true");
    assertThat(headers.allValues("vary")).containsExactly("Origin");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://shop.example",
        "https://.shop.example",
        "https://myshop.example",
        "https://www.shopxexample",
        "https://www.shop.example.other.example",
        "https://other.example/.shop.example",
        "https://www.shop.example:8443",
        "http://www.shop.example",
        "http://app.localhost",
        "null"
      })
  void upstream_cannot_allow_another_origin(String origin) throws Exception {
    for (String method : List.of("GET", "OPTIONS")) {
      HttpHeaders headers =
          server
              .send(method, "/", "origin", origin, "access-control-request-method", "PUT")
              .headers();
      assertThat(headers.map().keySet()).noneMatch(name -> name.startsWith("access-control-"));
    }
  }

  @Test
  void upstream_cannot_allow_credentials() throws Exception {
    HttpHeaders headers = server.send("GET", "/without", "origin", "http://old.example").headers();
    assertThat(headers.allValues("access-control-allow-origin")).hasSize(1);
    assertThat(headers.allValues("access-control-allow-credentials")).isEmpty();
    assertThat(headers.allValues("access-control-expose-headers"))
        .containsExactly("grpc-status,grpc-message,grpc-status-details-bin,*");
  }

  @Test
  void headers_are_exposed_by_name_with_credentials() throws Exception {
    HttpHeaders headers = server.send("GET", "/", "origin", "http://old.example").headers();
    assertThat(headers.allValues("access-control-expose-headers"))
        .containsExactly("grpc-status,grpc-message,grpc-status-details-bin,vary,x-total");
  }

  @Test
  void preflight_allows_credentials() throws Exception {
    HttpHeaders headers =
        server
            .send(
                "OPTIONS",
                "/",
                "origin",
                "http://old.example",
                "access-control-request-method",
                "PUT")
            .headers();
    assertThat(headers.allValues("access-control-allow-methods")).containsExactly("PUT");
    assertThat(headers.allValues("access-control-allow-credentials")).containsExactly("true");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://*",
        "https://*.",
        "https://*shop.example",
        "https://a.*.example",
        "*.shop.example",
        "https://*.shop.example:*",
        "https://*.shop.example/"
      })
  void invalid_pattern_is_rejected(String pattern) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Cors.origin(pattern))
        .withMessageContaining(pattern);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"https://a:80", "http://a:443", "http://a:8080", "http://[::80]", "app://a"})
  void other_ports_are_kept(String origin) {
    assertThat(Cors.origin(origin)).isEqualTo(origin);
  }
}
