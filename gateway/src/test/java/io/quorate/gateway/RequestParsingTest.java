package io.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parsing of raw HTTP/1.1 requests: path escapes, headers, size limits and framing. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RequestParsingTest {
  private Shop shop;

  @BeforeAll
  void start() throws Exception {
    shop = new Shop();
  }

  @AfterAll
  void stop() {
    shop.close();
  }

  /** Sends lines as they are, and returns the whole response. */
  private String raw(String... lines) throws IOException {
    String request = String.join("\r\n", lines) + "\r\n\r\n";
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), shop.port())) {
      client.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      return new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String get(String path) throws IOException {
    return raw("GET " + path + " HTTP/1.1", "host: shop", "connection: close");
  }

  @Test
  void query_does_not_replace_a_variable_of_the_path() throws Exception {
    HttpResponse<String> response = shop.get("/v1/items/100?name=items/9999");
    assertThat(response.body()).contains("items/100");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "/v1/items/a%2Fb       | 200 | items/a%2Fb",
        "/v1/items/a+b         | 200 | items/a+b",
        "/v1/items/a;b=c       | 200 | items/a;b",
        "/v1/items//           | 404 | no such path",
        "/v1//items/a          | 404 | no such path",
        "/v1/items/..          | 400 | (expected: no",
        "/v1/x/%2e%2E/items/a  | 400 | (expected: no",
        "/v1/items/%FF         | 400 | expected: UTF-8",
        "/v1/items/%0          | 400 | two hexadecimal digits",
        "http://x/v1/items/a   | 200 | items/a",
        "*                     | 404 | no such path"
      })
  void path_is_matched_without_normalization_and_rejected_if_invalid(
      String path, int status, String text) throws IOException {
    assertThat(get(path)).startsWith("HTTP/1.1 " + status + " ").contains(text);
  }

  @Test
  void path_of_8_kib_is_served_and_one_of_20_kib_refused() throws IOException {
    assertThat(get("/v1/items/" + "x".repeat(8 << 10))).startsWith("HTTP/1.1 200 ");
    assertThat(get("/v1/items/" + "x".repeat(20 << 10))).startsWith("HTTP/1.1 414 ");
  }

  @Test
  void headers_reach_the_service_and_come_back() throws IOException {
    String response =
        raw(
            "GET /v1/items/a HTTP/1.1",
            "host: shop",
            "connection: close, x-hop",
            "x-hop: 1",
            "x-twice: a",
            "x-twice: b",
            "x-bytes-bin: AAEC",
            "grpc-previous-rpc-attempts: 9",
            "quorate-importance: CRITICAL");
    assertThat(response)
        .contains("x-twice: a", "x-twice: b", "x-bytes-bin: AAEC")
        .doesNotContain("x-hop", "grpc-previous", "quorate-importance");
  }

  @Test
  void request_without_a_host_is_refused() throws IOException {
    assertThat(raw("GET /v1/items/a HTTP/1.1", "connection: close")).startsWith("HTTP/1.1 400 ");
  }

  @Test
  void head_returns_the_headers_of_get_without_a_body() throws IOException {
    assertThat(raw("HEAD /v1/items/a HTTP/1.1", "host: shop", "connection: close"))
        .startsWith("HTTP/1.1 200 ")
        .contains("content-length: 27")
        .endsWith("\r\n\r\n");
  }

  @Test
  void headers_that_are_too_large_are_refused() throws IOException {
    String header = "x: " + "y".repeat(20 << 10);
    assertThat(raw("GET /v1/items/a HTTP/1.1", header)).startsWith("HTTP/1.1 431 ");
  }

  /** Conflicting lengths would allow request smuggling (RFC 9112 §6.3). */
  @Test
  void request_with_two_lengths_is_refused() throws IOException {
    assertThat(
            raw(
                "POST /v1/items HTTP/1.1",
                "host: a",
                "content-length: 2",
                "content-length: 30",
                "",
                "{}GET /v1/items/a HTTP/1.1"))
        .startsWith("HTTP/1.1 400 ")
        .doesNotContain("items/a");
  }

  @Test
  void requests_of_one_connection_are_answered_in_order() throws IOException {
    String both =
        raw(
            "GET /v1/items/a HTTP/1.1",
            "host: shop",
            "",
            "GET /v1/items/b HTTP/1.1",
            "host: shop",
            "connection: close");
    assertThat(both).containsSubsequence("items/a", "HTTP/1.1 200 OK", "items/b");
  }
}
