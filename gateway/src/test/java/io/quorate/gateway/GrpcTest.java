package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.StatusProto;
import io.quorate.gateway.shop.GetItemRequest;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.ShopGrpc;
import io.quorate.gateway.shop.WatchItemsRequest;
import io.quorate.testsupport.Scaled;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Proxying of unary and streaming calls from native gRPC clients. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("repeat")
class GrpcTest {
  private Shop shop;
  private ManagedChannel channel;
  private ShopGrpc.ShopBlockingStub client;

  @BeforeAll
  void start() throws Exception {
    shop = new Shop();
    channel = Shop.channel(shop.port());
    client = ShopGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.HOURS);
  }

  @AfterAll
  void stop() {
    channel.shutdownNow();
    shop.close();
  }

  private static GetItemRequest item(String name) {
    return GetItemRequest.newBuilder().setName(name).build();
  }

  @Test
  void plain_and_compressed_unary_calls_are_forwarded() {
    assertThat(client.getItem(item("a")).getLeft()).isEqualTo(3);
    assertThat(client.withCompression("gzip").getItem(item("a".repeat(1_000))).getName())
        .hasSize(1_000);
  }

  @Test
  void failure_keeps_its_details() throws InvalidProtocolBufferException {
    StatusRuntimeException failed =
        catchThrowableOfType(
            StatusRuntimeException.class, () -> client.getItem(item("items/none")));
    Status status = requireNonNull(StatusProto.fromThrowable(failed));
    assertThat(status.getMessage()).isEqualTo("sold out, 100 %");
    assertThat(status.getDetails(0).unpack(RetryInfo.class).getRetryDelay().getSeconds())
        .isEqualTo(7);
  }

  @Test
  void server_stream_is_forwarded() {
    Iterator<Item> items =
        client.watchItems(WatchItemsRequest.newBuilder().setCount(1_000).setBytes(1_000).build());
    int seen = 0;
    while (items.hasNext()) {
      assertThat(items.next().getNote()).hasSize(1_000);
      seen++;
    }
    assertThat(seen).isEqualTo(1_000);
  }

  @Test
  void bidirectional_stream_interleaves_requests_and_responses() throws Exception {
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    var echo = ShopGrpc.newStub(channel).echo(new RecordingObserver(received));
    for (int i = 0; i < 5; i++) {
      echo.onNext(Item.newBuilder().setName("i" + i).build());
      assertThat(received.poll(60, TimeUnit.SECONDS)).isEqualTo("i" + i);
    }
    echo.onCompleted();
    assertThat(received.poll(60, TimeUnit.SECONDS)).isEqualTo("end");
  }

  @Test
  void slow_client_applies_back_pressure_to_the_service() throws Exception {
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    RecordingObserver slow = new RecordingObserver(received);
    slow.usesManualFlowControl = true;
    int before = shop.service.watched.get();
    ShopGrpc.newStub(channel)
        .watchItems(WatchItemsRequest.newBuilder().setCount(10_000).setBytes(10_000).build(), slow);
    requireNonNull(slow.call).request(1);
    assertThat(received.poll(60, TimeUnit.SECONDS)).isEqualTo("items/tea");

    // The service writes until all windows and buffers on the way are full.
    AtomicInteger sent = new AtomicInteger(-1);
    await()
        .pollInterval(Duration.ofMillis(300))
        .until(shop.service.watched::get, now -> sent.getAndSet(now) == now);
    assertThat(received).isEmpty();
    assertThat(sent.get() - before).isLessThan(500);

    slow.call.cancel("enough", null);
    assertThat(shop.service.cancelled.await(60, TimeUnit.SECONDS)).isTrue();
  }

  /**
   * Some responses exceed the window of their stream, and together they exceed that of the
   * connection.
   */
  @Tag("scaled")
  @Test
  void small_responses_survive_narrow_windows() throws Exception {
    try (Shop own = new Shop()) {
      ManagedChannel narrow =
          NettyChannelBuilder.forAddress("127.0.0.1", own.port())
              .usePlaintext()
              .flowControlWindow(1_000)
              .build();
      try {
        List<String> names =
            IntStream.range(0, Scaled.count(400, 2_000))
                .mapToObj(i -> i + "x".repeat(700 + i % 400))
                .toList();
        var responses =
            names.stream()
                .map(name ->
                    ShopGrpc.newFutureStub(narrow)
                        .getItem(GetItemRequest.newBuilder().setName(name).build()))
                .toList();
        for (int i = 0; i < names.size(); i++) {
          assertThat(responses.get(i).get().getName()).isEqualTo(names.get(i));
        }
      } finally {
        narrow.shutdownNow();
      }
    }
  }
}
