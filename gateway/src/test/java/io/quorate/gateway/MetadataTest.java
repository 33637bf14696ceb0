package io.quorate.gateway;

import static io.quorate.gateway.ScriptedShop.metadata;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.quorate.gateway.ScriptedShop.Call;
import io.quorate.gateway.shop.CreateItemRequest;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.ShopProto;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Request headers as gRPC metadata, and response metadata as HTTP status and headers. */
@Timeout(300)
class MetadataTest {
  private ScriptedShop shop;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    shop = new ScriptedShop(directory);
  }

  @AfterEach
  void stop() {
    shop.close();
  }

  private static final String TEA = "/v1/items/tea";

  private Call raw(String headers) throws Exception {
    int port = shop.serve("", "").address().getPort();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      String request = "GET " + TEA + " HTTP/1.1\r\nHost: shop.example\r\n" + headers + "\r\n";
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return shop.next();
    }
  }

  @Test
  void all_cookies_arrive_as_one_header() throws Exception {
    String many =
        IntStream.range(0, 150)
            .mapToObj(i -> "c" + i + "=0123456789abcdef")
            .collect(Collectors.joining("; "));
    assertThat(raw("Cookie: " + many + "\r\nCookie: city=Köln; session=7\r\n").header("cookie"))
        .containsExactly(many + "; city=K%C3%B6ln; session=7");
  }

  @Test
  void the_service_learns_host_scheme_and_user_agent_but_not_from_forged_headers()
      throws Exception {
    Call call =
        raw("User-Agent: curl/8\r\nX-Forwarded-Host: bank.example\r\nX-Forwarded-Proto: https\r\n");
    assertThat(call.header("x-forwarded-host")).containsExactly("shop.example");
    assertThat(call.header("x-forwarded-proto")).containsExactly("http");
    assertThat(call.header("x-forwarded-user-agent")).containsExactly("curl/8");
    assertThat(call.header("via")).containsExactly("1.1 quorate");
  }

  @Test
  void headers_that_grpc_cannot_carry_are_named() throws Exception {
    assertThat(raw("X-City: Köln\r\nX-A!: 1\r\n").header("quorate-omitted-header"))
        .containsExactlyInAnyOrder("x-city", "x-a!");
  }

  @ParameterizedTest
  @CsvSource({
    "201, 201, true",
    "303, 303, true",
    "204, 204, false",
    "101, 502, true",
    "ok, 502, true"
  })
  void the_service_sets_status_and_location(String set, int status, boolean hasBody)
      throws Exception {
    shop.serve("", "");
    CompletableFuture<HttpResponse<String>> response = shop.get(TEA);
    shop.next()
        .respond(
            metadata("quorate-http-status", set, "location", "/v1/items/7"),
            Item.getDefaultInstance());
    assertThat(response.join().statusCode()).isEqualTo(status);
    assertThat(!response.join().body().isEmpty()).isEqualTo(hasBody);
    assertThat(response.join().headers().firstValue("location")).contains("/v1/items/7");
    assertThat(response.join().headers().firstValue("quorate-http-status")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"422, 422", "200, 400"})
  void error_status_can_be_overridden_only_by_another_error_status(String set, int status)
      throws Exception {
    shop.serve("", "");
    CompletableFuture<HttpResponse<String>> response = shop.get(TEA);
    shop.next().server().close(Status.INVALID_ARGUMENT, metadata("quorate-http-status", set));
    assertThat(response.join().statusCode()).isEqualTo(status);
  }

  @Test
  void a_body_may_be_compressed_within_the_message_limit() throws Exception {
    shop.serve("limits: {message: 64KiB}", "");
    CompletableFuture<HttpResponse<String>> response = post(gzip("{\"name\":\"cake\"}"));
    Call call = shop.next();
    call.respond();
    assertThat(((CreateItemRequest) call.request()).getItem().getName()).isEqualTo("cake");
    assertThat(response.join().statusCode()).isEqualTo(200);
    assertThat(post(gzip(" ".repeat(1 << 20))).join().statusCode()).isEqualTo(413);
    assertThat(post("{}".getBytes(UTF_8)).join().statusCode()).isEqualTo(400);
  }

  private CompletableFuture<HttpResponse<String>> post(byte[] body) {
    return shop.send(
        shop.request("/v1/items")
            .header("content-encoding", "gzip")
            .POST(BodyPublishers.ofByteArray(body)));
  }

  private static byte[] gzip(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "https://shop.example            | true",
        "{origins: https://shop.example} | false",
        "[\"*\"]                         | false"
      })
  void only_a_plain_list_of_named_origins_leaves_credentials_to_the_service(
      String cors, boolean isKept) throws Exception {
    shop.serve(
        "cors: " + cors, "headers: {response: {set: {access-control-allow-credentials: 'true'}}}");
    HttpResponse<String> response =
        shop.served(shop.request(TEA).header("origin", "https://shop.example"));
    assertThat(response.headers().firstValue("access-control-allow-credentials").isPresent())
        .isEqualTo(isKept);
  }

  @Test
  void json_options_come_from_the_file_or_the_builder() throws Exception {
    shop.serve("json: {write_defaults: true, ignore_parameters: [utm_source]}", "");
    assertThat(shop.served(shop.request(TEA + "?utm_source=mail")).body())
        .isEqualTo("{\"name\":\"tea\",\"left\":0,\"note\":\"\"}");
    assertThat(shop.get(TEA + "?other=1").join().statusCode()).isEqualTo(400);

    ManagedChannel channel = Shop.channel(shop.port());
    try (Gateway built =
        Gateway.builder()
            .service(ShopProto.getDescriptor().findServiceByName("Shop"), channel)
            .json(JsonOption.IGNORE_UNKNOWN, JsonOption.WRITE_DEFAULTS)
            .start()) {
      assertThat(shop.served(Shop.request(built, TEA + "?other=1")).body()).contains("\"left\":0");
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void the_builder_ignores_only_the_listed_query_parameters() throws Exception {
    try (Shop backend = new Shop();
        Gateway built =
            Gateway.builder()
                .service(
                    ShopProto.getDescriptor().findServiceByName("Shop"), backend.channelToService())
                .ignoreParameters("api_key", "utm_*")
                .start()) {
      assertThat(backend.send(Shop.request(built, TEA + "?api_key=1&utm_source=mail")).body())
          .contains("\"name\":\"items/tea\"");

      for (String unknown : new String[] {"other", "api_key_id"}) {
        var request = Shop.request(built, TEA + "?" + unknown + "=1");
        var response = backend.send(request);
        assertThat(response.statusCode()).as(unknown).isEqualTo(400);
        assertThat(response.body()).contains(unknown);
      }
    }
  }
}
