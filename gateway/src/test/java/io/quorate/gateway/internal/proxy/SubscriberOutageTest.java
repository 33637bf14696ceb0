package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.gateway.shop.GetItemRequest;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.ShopGrpc;
import io.quorate.gateway.shop.WatchItemsRequest;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Quiet subscribers that reconnect after an outage has opened the circuit breaker. */
@Timeout(300)
@Tag("integration")
class SubscriberOutageTest {
  private static final int SUBSCRIBERS = 100;

  /** With these timeouts, a probe that a subscriber holds is not replaced during the test. */
  private static final String FIELDS =
      "policy: 'timeout=1h, streamIdle=1h, openFirst=200ms, openMax=200ms',"
          + " rules: [{method: WatchItems, subscription: true}]";

  private final AtomicInteger disconnected = new AtomicInteger(SUBSCRIBERS);
  private final AtomicInteger events = new AtomicInteger();
  private final Set<String> errors = ConcurrentHashMap.newKeySet();

  @ParameterizedTest
  @ValueSource(strings = {"", ", descriptors: none"})
  void all_subscribers_return_and_the_breaker_closes(String descriptors, @TempDir Path files)
      throws Exception {
    try (Subscriptions service = new Subscriptions(1_000);
        Site site = new Site(files)) {
      site.shop("", FIELDS + descriptors, service.port());
      ManagedChannel channel =
          NettyChannelBuilder.forAddress(site.gateway().address()).usePlaintext().build();
      // The subscribers use all concurrent streams of their connection.
      ManagedChannel other =
          NettyChannelBuilder.forAddress(site.gateway().address()).usePlaintext().build();
      try {
        reconnectUntil(channel, () -> service.streams.size() == SUBSCRIBERS);
        service.beginOutage();
        var outage = new CompletableFuture<Void>().completeOnTimeout(null, 2, TimeUnit.SECONDS);
        reconnectUntil(
            channel, () -> outage.isDone() && errors.toString().contains("breaker open"));
        await().until(() -> disconnected.get() == SUBSCRIBERS);
        service.endOutage();
        reconnectUntil(channel, () -> service.streams.size() == SUBSCRIBERS);

        for (int i = 0; i < 10; i++) {
          assertThat(ShopGrpc.newBlockingStub(other).getItem(item("items/a"))).isNotNull();
        }
        // Only a closed breaker admits more concurrent calls than its three probes.
        for (int i = 0; i < 4; i++) {
          var unused = ShopGrpc.newFutureStub(other).getItem(item("items/slow"));
        }
        await().until(() -> service.created.getOrDefault("slow", 0) == 4);
        service.broadcast("back");
        await().until(() -> events.get() == SUBSCRIBERS);
      } finally {
        channel.shutdownNow();
        other.shutdownNow();
      }
    }
  }

  private static GetItemRequest item(String name) {
    return GetItemRequest.newBuilder().setName(name).build();
  }

  private void reconnectUntil(ManagedChannel channel, BooleanSupplier condition) {
    WatchItemsRequest quiet = WatchItemsRequest.newBuilder().setCount(-1).build();
    await()
        .until(() -> {
          for (int i = disconnected.getAndSet(0); i > 0; i--) {
            ShopGrpc.newStub(channel).watchItems(quiet, new Subscriber());
          }
          return condition.getAsBoolean();
        });
  }

  private final class Subscriber implements StreamObserver<Item> {
    @Override
    public void onNext(Item event) {
      events.incrementAndGet();
    }

    @Override
    public void onError(Throwable failure) {
      errors.add(failure.toString());
      disconnected.incrementAndGet();
    }

    @Override
    public void onCompleted() {}
  }
}
