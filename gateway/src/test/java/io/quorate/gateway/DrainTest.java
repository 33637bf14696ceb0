package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.ShopGrpc;
import io.quorate.harness.Ports;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A graceful shutdown completes the calls in flight. */
@Timeout(300)
@Tag("repeat")
class DrainTest {

  @Test
  void calls_in_flight_are_finished() throws Exception {
    try (Shop shop = new Shop(Ports.reserve());
        HttpClient client = HttpClient.newHttpClient()) {
      ManagedChannel channel = Shop.channel(shop.port());
      BlockingQueue<String> received = new LinkedBlockingQueue<>();
      var echo = ShopGrpc.newStub(channel).echo(new RecordingObserver(received));
      echo.onNext(Item.newBuilder().setName("first").build());
      assertThat(received.poll(60, TimeUnit.SECONDS)).isEqualTo("first");
      CompletableFuture<HttpResponse<String>> held =
          client.sendAsync(shop.request("/v1/items/held").build(), BodyHandlers.ofString());
      shop.service.isHeld.await();

      CompletableFuture<Void> closed = CompletableFuture.runAsync(shop.gateway::close);
      await().until(() -> !Shop.isListening(shop.port()));
      shop.service.release();
      echo.onNext(Item.newBuilder().setName("last").build());
      assertThat(received.poll(60, TimeUnit.SECONDS)).isEqualTo("last");
      echo.onCompleted();
      assertThat(received.poll(60, TimeUnit.SECONDS)).isEqualTo("end");
      assertThat(held.get(60, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
      closed.get(60, TimeUnit.SECONDS);
      channel.shutdownNow();
    }
  }
}
