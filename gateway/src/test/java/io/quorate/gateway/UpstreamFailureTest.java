package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.rpc.BadRequest;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.quorate.gateway.ScriptedShop.Call;
import io.quorate.gateway.shop.Item;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The errors that clients get when an upstream fails, and the isolation between calls. */
@Timeout(300)
class UpstreamFailureTest {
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
  private static final String QUICK_BREAKER =
      "policy: 'timeout=5min, attempts=1, window=10, windowMin=5, openFirst=5min, openMax=5min'";

  @ParameterizedTest
  @CsvSource({"300, lines[299]", "100000, was omitted"})
  void a_large_error_affects_only_its_own_call(int violations, String expected) throws Exception {
    shop.serve("", "");
    List<CompletableFuture<HttpResponse<String>>> others = new ArrayList<>();
    List<Call> waiting = new ArrayList<>();
    for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
      others.add(shop.get(TEA));
      waiting.add(shop.next());
    }
    BadRequest.Builder details = BadRequest.newBuilder();
    for (int i = 0; i < violations; i++) {
      details
          .addFieldViolationsBuilder()
          .setField("lines[" + i + "]")
          .setDescription("x".repeat(40));
    }
    StatusRuntimeException error =
        StatusProto.toStatusRuntimeException(
            com.google.rpc.Status.newBuilder()
                .setCode(3)
                .addDetails(Any.pack(details.build()))
                .build());

    CompletableFuture<HttpResponse<String>> wrong = shop.get(TEA);
    shop.next().server().close(error.getStatus(), error.getTrailers());
    assertThat(wrong.join().statusCode()).isEqualTo(400);
    assertThat(wrong.join().body()).contains(expected);
    waiting.forEach(Call::respond);
    assertThat(others).allMatch(each -> each.join().statusCode() == 200);
  }

  @Test
  void headers_above_the_limit_of_the_service_get_431_and_leave_the_breaker_closed()
      throws Exception {
    shop.serve("", QUICK_BREAKER);
    CompletableFuture<HttpResponse<String>> other = shop.get(TEA);
    Call waiting = shop.next();
    for (int i = 0; i < 12; i++) {
      assertThat(
              shop.send(shop.request(TEA).header("x-groups", "g".repeat(12_000)))
                  .join()
                  .statusCode())
          .isEqualTo(431);
    }
    waiting.respond();
    assertThat(other.join().statusCode()).isEqualTo(200);
    assertThat(shop.served(shop.request(TEA)).statusCode()).isEqualTo(200);
  }

  @Test
  void a_response_above_the_message_limit_gets_502() throws Exception {
    shop.serve("limits: {message: 16KiB}", QUICK_BREAKER);
    for (int i = 0; i < 12; i++) {
      CompletableFuture<HttpResponse<String>> response = shop.get(TEA);
      shop.next().respond(new Metadata(), Item.newBuilder().setNote("x".repeat(20_000)).build());
      assertThat(response.join().statusCode()).isEqualTo(502);
      assertThat(response.join().body()).contains("exceeds the message limit");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", QUICK_BREAKER})
  void an_outage_reveals_no_address(String policy) throws Exception {
    shop.serve("", policy);
    int port = shop.port();
    shop.stop();
    for (int i = 0; i < 12; i++) {
      HttpResponse<String> response = shop.get(TEA).join();
      assertThat(response.statusCode()).isEqualTo(503);
      assertThat(response.body()).doesNotContain("127.0.0.1", Integer.toString(port), "exception");
    }
  }

  @Test
  void an_error_of_the_service_keeps_its_description() throws Exception {
    shop.serve("", QUICK_BREAKER);
    CompletableFuture<HttpResponse<String>> response = shop.get(TEA);
    Call call = shop.next();
    call.server().sendHeaders(new Metadata());
    call.server()
        .close(
            Status.INTERNAL.withDescription("gRPC message exceeds maximum size"), new Metadata());
    assertThat(response.join().statusCode()).isEqualTo(500);
    assertThat(response.join().body()).contains("gRPC message exceeds maximum size");
  }

  @Test
  void a_list_of_servers_works_while_one_is_down() throws Exception {
    shop.serve("", "to: [127.0.0.1:%d, HERE]".formatted(Ports.reserve()));
    for (int i = 0; i < 4; i++) {
      assertThat(shop.served(shop.request(TEA)).statusCode()).isEqualTo(200);
    }
    assertThatThrownBy(() -> shop.serve("", "to: [HERE, 'dns:///a:1']"))
        .hasMessageContaining("services[0].to[1]: \"dns:///a:1\" (expected: HOST:PORT");
  }

  @Test
  void a_restarted_service_is_used_again() throws Exception {
    shop.serve("", "");
    int port = shop.port();
    shop.stop();
    assertThat(shop.get(TEA).join().statusCode()).isEqualTo(503);
    shop.restart(port);
    int status =
        await().until(() -> shop.served(shop.request(TEA)).statusCode(), code -> code != 503);
    assertThat(status).isEqualTo(200);
  }
}
