package io.quorate.raft.transport.grpc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raft.transport.Recorder;
import io.quorate.raft.transport.TransportException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests that share a gRPC call behave like separate ones. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BatchedCallsTest {
  private static final int MESSAGE_BYTES = 4 << 20;
  private static final int AWAITED_MAX = 1_024;

  private final AtomicLong now = new AtomicLong();
  private final List<GrpcTransport> started = new ArrayList<>();
  private final Map<Integer, CompletableFuture<ByteBuffer>> arrived = new ConcurrentHashMap<>();
  private final AtomicInteger deliveries = new AtomicInteger();

  @AfterEach
  void close() {
    started.forEach(GrpcTransport::close);
  }

  private GrpcTransport start(long node, Map<Long, PeerAddress> peers, Recorder to) {
    GrpcTransportConfig config =
        GrpcNodes.withLongTimeouts(
                GrpcTransportConfig.builder("test", node, new PeerAddress(GrpcNodes.HOST, 0)))
            .peers(peers)
            .messageBytesMax(MESSAGE_BYTES)
            .ticker(now::get)
            .build();
    GrpcTransport transport = new GrpcTransport(config);
    started.add(transport);
    transport.start(to);
    return transport;
  }

  /** Sends numbered requests from the transport's event loop, so that they share one turn. */
  private List<CompletableFuture<ByteBuffer>> send(int count) {
    Recorder leader = new Recorder();
    leader.responder =
        request -> {
          deliveries.incrementAndGet();
          return arrived.computeIfAbsent(request.getInt(), _ -> new CompletableFuture<>());
        };
    int port = start(2, Map.of(), leader).port();
    var peers = Map.of(2L, new PeerAddress(GrpcNodes.HOST, port));
    GrpcTransport follower = start(1, peers, new Recorder());
    var sent =
        follower
            .call(0, 2, number(-1), 0)
            .thenApply(_ ->
                IntStream.range(0, count)
                    .mapToObj(i -> follower.call(0, 2, number(i), 0))
                    .toList());
    await().until(() -> arrived.containsKey(-1));
    deliveries.set(0);
    arrived.remove(-1).complete(number(-1));
    return sent.join();
  }

  private static ByteBuffer number(int value) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(0, value);
  }

  private static void assertFailed(CompletableFuture<?> call, boolean mayBeDelivered, String why) {
    assertThatThrownBy(call::join)
        .cause()
        .hasMessageContaining(why)
        .isInstanceOfSatisfying(
            TransportException.class,
            failure -> assertThat(failure.mayHaveBeenDelivered()).isEqualTo(mayBeDelivered));
  }

  @Test
  void a_slow_failed_or_oversized_response_affects_no_other() {
    List<CompletableFuture<ByteBuffer>> calls = send(6);
    await().until(() -> arrived.size() == 6);

    arrived.get(1).completeExceptionally(new IllegalStateException("a bug"));
    arrived.get(2).complete(ByteBuffer.allocate(MESSAGE_BYTES + 1));
    arrived.get(3).complete(ByteBuffer.allocate(MESSAGE_BYTES));
    arrived.get(4).complete(ByteBuffer.allocate(MESSAGE_BYTES));
    arrived.get(5).complete(number(5));

    assertFailed(calls.get(1), true, "no response");
    assertFailed(calls.get(2), true, "too large");
    assertThat(calls.get(3).join().remaining()).isEqualTo(MESSAGE_BYTES);
    assertThat(calls.get(4).join().remaining()).isEqualTo(MESSAGE_BYTES);
    assertThat(calls.get(5).join()).isEqualTo(number(5));
    assertThat(calls.getFirst()).isNotDone();
    arrived.get(0).complete(ByteBuffer.allocate(0));
    assertThat(calls.getFirst().join().remaining()).isZero();
    assertThat(deliveries).hasValue(6);
  }

  @Test
  void a_small_response_overtakes_large_ones_that_wait_for_the_connection() {
    List<CompletableFuture<ByteBuffer>> calls = send(12);
    await().until(() -> arrived.size() == 12);
    var isReading = new CompletableFuture<Void>();
    // These callbacks run on the follower's event loop, so the first one stops its reading.
    var stopped = calls.getFirst().thenRun(isReading::join);
    var wasOvertaken = calls.getLast().thenApply(_ -> !calls.get(10).isDone());

    for (int i = 0; i <= 10; i++) {
      arrived.get(i).complete(ByteBuffer.allocate(MESSAGE_BYTES));
    }
    await().until(calls.getFirst()::isDone);
    arrived.get(11).complete(number(11));
    isReading.complete(null);

    stopped.join();
    assertThat(wasOvertaken.join()).isTrue();
    assertThat(calls.get(10).join().remaining()).isEqualTo(MESSAGE_BYTES);
  }

  @Test
  void requests_beyond_the_limit_wait_and_that_time_counts_towards_the_timeout() {
    List<CompletableFuture<ByteBuffer>> calls = send(AWAITED_MAX + 2);
    await().until(() -> arrived.size() == AWAITED_MAX);

    arrived.get(0).complete(number(0));
    await().until(() -> arrived.containsKey(AWAITED_MAX));
    now.addAndGet(Duration.ofMinutes(2).toNanos());
    arrived.get(1).complete(number(1));

    assertFailed(calls.getLast(), false, "DEADLINE_EXCEEDED");
    assertThat(deliveries).hasValue(AWAITED_MAX + 1);
  }

  @Test
  void when_the_peer_stops_the_unanswered_requests_are_unknown_and_not_repeated() {
    List<CompletableFuture<ByteBuffer>> calls = send(3);
    await().until(() -> arrived.size() == 3);
    arrived.get(1).complete(number(1));
    assertThat(calls.get(1).join()).isEqualTo(number(1));

    started.getFirst().close();

    assertFailed(calls.get(0), true, "may have processed");
    assertFailed(calls.get(2), true, "may have processed");
    assertThat(deliveries).hasValue(3);
  }
}
