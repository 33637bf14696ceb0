package io.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gateway.ScriptedShop.Call;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Route timeouts and per-method rules. */
@Timeout(300)
class MethodRulesTest {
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
  private static final String PICTURE = "/v1/items/tea/picture";
  private static final String WATCH = "/v1/items:watch";
  private static final String KEYS = "callers: {keys: []}";

  @Test
  void a_timeout_ends_a_hanging_call() throws Exception {
    shop.serve("", "timeout: 50ms");
    HttpResponse<String> response = shop.get(TEA).join();
    assertThat(response.statusCode()).isEqualTo(504);
    assertThat(response.body()).doesNotContain("127.0.0.1");
  }

  @Test
  void earlier_deadline_is_propagated_and_streams_ignore_the_route_timeout() throws Exception {
    String route = "timeout: 1h\nheartbeat: 1h";
    Gateway gateway = shop.serve("", route);
    assertThat(deadline(shop.request(TEA))).hasSize(1).allMatch(each -> each.matches("3\\d{6}m"));
    assertThat(deadline(shop.request(TEA).header("grpc-timeout", "9H")))
        .hasSize(1)
        .allMatch(each -> each.matches("3\\d{6}m"));
    assertThat(deadline(shop.request(TEA).header("grpc-timeout", "30M")))
        .hasSize(1)
        .allMatch(each -> each.matches("1\\d{6}m"));
    assertThat(deadline(shop.request(WATCH))).isEmpty();

    gateway.reload(
        shop.write(
            "",
            route
                + "\n"
                + "rules: [{method: WatchItems, timeout: 2h}, {method: GetItem, timeout:"
                + " none}]"));
    assertThat(deadline(shop.request(TEA))).isEmpty();
    assertThat(deadline(shop.request(WATCH))).hasSize(1);
  }

  private List<String> deadline(HttpRequest.Builder request) throws InterruptedException {
    CompletableFuture<HttpResponse<String>> response = shop.send(request);
    Call call = shop.next();
    call.respond();
    assertThat(response.join().statusCode()).isEqualTo(200);
    return call.header("grpc-timeout");
  }

  @Test
  void one_method_can_be_public_and_have_its_own_limit() throws Exception {
    shop.serve(KEYS, "rules: [{method: GetItem, public: true, limit: 1/h}]");
    assertThat(shop.served(shop.request(TEA)).statusCode()).isEqualTo(200);
    assertThat(shop.get(TEA).join().statusCode()).isEqualTo(429);
    assertThat(shop.get(PICTURE).join().statusCode()).isEqualTo(401);
  }

  @Test
  void one_method_can_have_its_own_policy() throws Exception {
    shop.serve("", "rules: [{method: GetItem, policy: 'timeout=50ms, attempts=1'}]");
    assertThat(deadline(shop.request(WATCH))).isEmpty();
    assertThat(shop.get(TEA).join().statusCode()).isEqualTo(504);
  }

  @ParameterizedTest
  @CsvSource({"true, 404", "grpc, 200"})
  void a_hidden_method_does_not_exist_in_any_spelling(String hidden, int overJson)
      throws Exception {
    Gateway gateway =
        shop.serve("", "rules: [{method: [GetItem, GetPicture], hidden: %s}]".formatted(hidden));
    assertThat(shop.served(shop.request(TEA)).statusCode()).isEqualTo(overJson);
    assertThat(gateway.routes().stream().anyMatch(line -> line.contains("→ shop.Shop.GetItem")))
        .isEqualTo(overJson == 200);
    for (String method :
        List.of("/shop.Shop/GetItem", "/shop.Shop/getitem", "/shop.Shop/GetPicture")) {
      assertThat(grpcStatus(method)).as(method).isEqualTo("12");
    }
  }

  @Test
  void documentation_and_reflection_leave_out_a_hidden_method() throws Exception {
    Gateway gateway =
        shop.serve(
            "docs: /docs\ngrpc: {reflection: true}", "rules: [{method: GetPicture, hidden: true}]");
    assertThat(shop.get("/docs/openapi.json").join().body())
        .contains("GetItem")
        .doesNotContain("GetPicture");
    // A gateway in front learns the methods by reflection.
    Gateway front = shop.serve("", "to: 127.0.0.1:" + gateway.address().getPort());
    assertThat(String.join("\n", front.routes())).contains("GetItem").doesNotContain("GetPicture");
  }

  @Test
  void the_route_for_all_services_has_rules_for_methods_and_whole_services() throws Exception {
    Gateway gateway = shop.serve("", "");
    Path file =
        shop.write(
            KEYS,
            "rules: [{method: 'shop.Shop/*', hidden: true}, {method: shop.Shop/GetItem, public:"
                + " true}]");
    gateway.reload(
        Files.writeString(file, Files.readString(file).replace("name: shop.Shop", "name: '*'")));
    assertThat(grpcStatus("/shop.Shop/GetItem")).isEqualTo("0");
    assertThat(grpcStatus("/SHOP.Shop/CreateItem")).isEqualTo("12");
    assertThat(grpcStatus("/other.Service/Get")).isEqualTo("16");
  }

  /** Returns the status of a gRPC-Web call, or "forwarded" if the upstream rejected the method. */
  private String grpcStatus(String method) {
    HttpResponse<String> response =
        shop.served(
            shop.request(method)
                .header("content-type", "application/grpc-web")
                .POST(BodyPublishers.ofByteArray(new byte[5])));
    String all = response.headers().map() + response.body();
    return all.contains("Method not found")
        ? "forwarded"
        : all.replaceAll("(?s).*grpc-status(?:=\\[|: ?)(\\d+).*", "$1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "rules: [{method: GetItems, hidden: true}] | rules: \"GetItems\" (expected: a method of"
            + " shop.Shop)",
        "rules: [{method: [Echo, echo]}]           | \"echo\" (expected: each method in one rule"
            + " only)",
        "rules: [{method: Echo, hidden: yes}]      | hidden: \"yes\" (expected: true, false or"
            + " grpc)",
        "timeout: 5                                | timeout: \"5\" (expected: a duration such as",
        "timeout: 0s                               | timeout: \"0s\" (expected: a duration such as"
      })
  void invalid_rule_is_rejected(String route, String message) throws Exception {
    Gateway gateway = shop.serve("", "");
    assertThatThrownBy(() -> gateway.reload(shop.write("", route)))
        .isInstanceOf(GatewayConfigException.class)
        .hasMessageContaining(message);
  }
}
