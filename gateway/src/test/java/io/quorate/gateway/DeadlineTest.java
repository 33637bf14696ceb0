package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.gateway.shop.ShopGrpc;
import io.quorate.gateway.shop.WatchItemsRequest;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An expired deadline or a client disconnect cancels the upstream call. */
@Timeout(300)
class DeadlineTest {
  /** A request for a practically endless stream. */
  private static final WatchItemsRequest ENDLESS =
      WatchItemsRequest.newBuilder().setCount(Integer.MAX_VALUE - 1).setBytes(100_000).build();

  private Shop shop;

  @BeforeEach
  void start() throws Exception {
    shop = new Shop();
  }

  @AfterEach
  void stop() {
    shop.close();
  }

  @Test
  void expired_deadline_cancels_the_upstream_call() throws Exception {
    ManagedChannel channel = Shop.channel(shop.port());
    await()
        .until(() -> {
          var client =
              ShopGrpc.newBlockingStub(channel).withDeadlineAfter(300, TimeUnit.MILLISECONDS);
          StatusRuntimeException late =
              catchThrowableOfType(
                  StatusRuntimeException.class,
                  () -> client.watchItems(ENDLESS).forEachRemaining(item -> {}));
          assertThat(late.getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
          // The deadline may expire before the call reaches the service.
          return shop.service.watched.get() > 0;
        });
    assertThat(shop.service.cancelled.await(60, TimeUnit.SECONDS)).isTrue();
    channel.shutdownNow();
  }

  @Test
  void expired_deadline_returns_504_to_a_json_client() throws Exception {
    HttpResponse<String> late =
        shop.send(shop.request("/v1/items/slow").header("grpc-timeout", "50m"));
    assertThat(late.statusCode()).isEqualTo(504);
    assertThat(late.body()).startsWith("{\"code\":4,");
  }

  @Test
  void client_disconnect_cancels_the_upstream_call() throws Exception {
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), shop.port())) {
      String request =
          "GET /v1/items:watch?count=2000000000&bytes=100000 HTTP/1.1\r\nhost: shop\r\n\r\n";
      client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      assertThat(client.getInputStream().readNBytes(1_000)).hasSize(1_000);
    }
    assertThat(shop.service.cancelled.await(60, TimeUnit.SECONDS)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "1x", "123456789S", "-1S"})
  void malformed_timeout_header_is_rejected(String timeout) throws Exception {
    HttpResponse<String> refused =
        shop.send(shop.request("/v1/items/tea").header("grpc-timeout", timeout));
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.body()).contains("grpc-timeout");
  }
}
