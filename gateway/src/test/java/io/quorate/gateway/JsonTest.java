package io.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transcoding between HTTP/JSON and gRPC. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JsonTest {
  private Shop shop;

  @BeforeAll
  void start() throws Exception {
    shop = new Shop();
  }

  @AfterAll
  void stop() {
    shop.close();
  }

  @Test
  void path_and_query_populate_the_request_message() throws Exception {
    assertThat(shop.get("/v1/items/tea").body()).isEqualTo("{\"name\":\"items/tea\",\"left\":3}");
    HttpResponse<String> terse = shop.get("/v1/items/t%C3%A9?terse=true");
    assertThat(terse.body()).isEqualTo("{\"name\":\"items/té\"}");
    assertThat(terse.headers().firstValue("content-type")).contains("application/json");
  }

  @Test
  void body_and_query_populate_the_request_message() throws Exception {
    HttpResponse<String> made =
        shop.post(
            "/v1/items?requestId=r1", "application/json", "{\"name\": \"a\", \"left\": \"2\"}");
    assertThat(made.statusCode()).isEqualTo(200);
    assertThat(made.body()).isEqualTo("{\"name\":\"a\",\"left\":2,\"note\":\"r1\"}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"left\": \"x\"}        | left  | Not an int32 value",
        "{\"lefd\": 1}            | lefd  | is unknown (expected: a field of shop.Item)",
        "{\"left\": 1} x          |       | unexpected text after the JSON value",
        "{left: 1}                |       | invalid JSON at",
        "{\"left\": 1, \"left\": 2} | left | is given more than once"
      })
  void error_names_the_invalid_field(String body, String field, String problem) throws Exception {
    HttpResponse<String> refused = shop.post("/v1/items", "application/json", body);
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.body())
        .startsWith("{\"code\":3,\"message\":\"")
        .contains(problem)
        .contains("fieldViolations")
        .contains(field == null ? "" : field);
  }

  @Test
  void service_error_keeps_its_code_message_and_details() throws Exception {
    HttpResponse<String> failed = shop.get("/v1/items/none");
    assertThat(failed.statusCode()).isEqualTo(503);
    assertThat(failed.headers().firstValue("retry-after")).contains("7");
    assertThat(failed.body())
        .isEqualTo(
            "{\"code\":14,\"message\":\"sold out, 100 %\",\"details\":[{\"@type\":"
                + "\"type.googleapis.com/google.rpc.RetryInfo\",\"retryDelay\":\"7s\"}]}");
  }

  @Test
  void unknown_path_gets_404_and_unsupported_method_gets_405() throws Exception {
    assertThat(shop.get("/v2/items").statusCode()).isEqualTo(404);
    HttpResponse<String> other = shop.get("/v1/items");
    assertThat(other.statusCode()).isEqualTo(405);
    assertThat(other.headers().firstValue("allow")).contains("POST");
    assertThat(shop.get("/v1/items/%FF").statusCode()).isEqualTo(400);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "*/*                  | application/json     | [M,M]",
        "application/x-ndjson | application/x-ndjson | MnMn",
        "text/event-stream    | text/event-stream    | data: Mnndata: MnnEND"
      })
  @Tag("repeat")
  void accept_header_selects_the_stream_framing(String accept, String type, String form)
      throws Exception {
    HttpResponse<String> stream =
        shop.send(shop.request("/v1/items:watch?count=2").header("accept", accept));
    assertThat(stream.headers().firstValue("content-type")).contains(type);
    assertThat(withoutHeartbeat(stream))
        .isEqualTo(
            form.replace("n", "\n")
                .replace("M", "{\"name\":\"items/tea\"}")
                .replace("END", "event: end\nid: quorate-end\ndata:\n\n"));
  }

  /** One heartbeat precedes a first message that arrives a second after the service's headers. */
  private static String withoutHeartbeat(HttpResponse<String> stream) {
    return stream.body().replaceFirst("^(\\[?) |^:\n\n", "$1");
  }

  @Test
  void empty_stream_is_an_empty_array() throws Exception {
    assertThat(shop.get("/v1/items:watch").body()).isEqualTo("[]");
  }

  @Test
  @Tag("repeat")
  void stream_error_is_the_http_status_or_the_last_element_once_started() throws Exception {
    HttpResponse<String> early = shop.get("/v1/items:watch?count=2&failAfter=1");
    assertThat(early.statusCode()).isEqualTo(409);
    assertThat(early.body()).isEqualTo("{\"code\":10,\"message\":\"broken\"}");

    HttpResponse<String> later = shop.get("/v1/items:watch?count=2&failAfter=2");
    assertThat(later.statusCode()).isEqualTo(200);
    assertThat(withoutHeartbeat(later))
        .isEqualTo("[{\"name\":\"items/tea\"},{\"error\":{\"code\":10,\"message\":\"broken\"}}]");

    HttpResponse<String> events =
        shop.send(
            shop.request("/v1/items:watch?count=2&failAfter=2")
                .header("accept", "text/event-stream"));
    assertThat(events.body())
        .endsWith("\n\nevent: error\ndata: {\"code\":10,\"message\":\"broken\"}\n\n");
  }

  @Test
  void messages_of_a_client_stream_are_elements_or_lines() throws Exception {
    assertThat(
            shop.post("/v1/items:add", "application/json", "[{\"left\":1}, {\"left\":2}]").body())
        .isEqualTo("{\"added\":3}");
    assertThat(
            shop.post("/v1/items:add", "application/x-ndjson", "{\"left\":1}\n\n{\"left\":4}")
                .body())
        .isEqualTo("{\"added\":5}");
  }

  @Test
  void http_body_response_is_forwarded_without_transcoding() throws Exception {
    HttpResponse<String> picture = shop.get("/v1/items/tea/picture");
    assertThat(picture.headers().firstValue("content-type")).contains("image/png");
    assertThat(picture.body()).isEqualTo("picture");
  }

  /** The largest message is 4 MiB. */
  @Test
  void body_that_is_too_large_is_refused() throws Exception {
    String large = "{\"note\": \"" + "x".repeat(4 << 20) + "\"}";
    HttpResponse<String> refused = shop.post("/v1/items", "application/json", large);
    assertThat(refused.statusCode()).isEqualTo(413);
    assertThat(refused.body()).contains("a message exceeds the limit of 4194304 bytes");
  }
}
