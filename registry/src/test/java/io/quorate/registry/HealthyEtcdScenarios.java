package io.quorate.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.RangeRequest;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs that do not wait for each write, or write too much, on a cluster without faults. */
@Timeout(300)
abstract class HealthyEtcdScenarios {
  private static final int ROUNDS = 20;
  private static final RegistryConfig LONG_TIMEOUTS =
      RegistryConfig.defaults().timeout(Duration.ofMinutes(1)).ttl(Duration.ofMinutes(5));

  private Registry registry;
  private ManagedChannel channel;

  /** Returns the client URLs of the members. */
  abstract List<String> endpoints();

  private Registry connect() {
    return Registry.connect(EtcdAddress.of(endpoints().toArray(String[]::new)), LONG_TIMEOUTS);
  }

  @BeforeEach
  void open() {
    registry = connect();
    int port = URI.create(endpoints().getFirst()).getPort();
    channel = ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
  }

  @AfterEach
  void close() {
    registry.close();
    channel.shutdownNow();
  }

  private List<String> stored(String key) {
    return KVGrpc.newBlockingStub(channel)
        .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
        .getKvsList()
        .stream()
        .map(each -> each.getValue().toStringUtf8())
        .toList();
  }

  @Test
  void a_write_just_before_the_release_is_stored() {
    List<CompletableFuture<Long>> writes = new ArrayList<>();
    for (int i = 0; i < ROUNDS; i++) {
      try (HeldLock lock = registry.lock("before-" + i).join()) {
        writes.add(lock.put("before/" + i, "done".getBytes(UTF_8)));
      }
    }
    for (int i = 0; i < ROUNDS; i++) {
      writes.get(i).join();
      assertThat(stored("before/" + i)).containsExactly("done");
    }
  }

  @Test
  void the_last_of_five_writes_to_one_key_wins() {
    try (HeldLock leader = registry.campaign("five", "one").join()) {
      for (int i = 0; i < ROUNDS; i++) {
        List<CompletableFuture<Long>> writes =
            IntStream.range(0, 5)
                .mapToObj(n -> leader.put("five", ("" + n).getBytes(UTF_8)))
                .toList();
        assertThat(writes.stream().map(CompletableFuture::join)).isSorted();
        assertThat(stored("five")).containsExactly("4");
      }
    }
  }

  @Test
  void a_change_just_before_closing_the_registry_is_stored() {
    for (int i = 0; i < ROUNDS; i++) {
      String value = "" + i;
      try (Registry brief = connect()) {
        brief.configuration("closing").entries().join(); // Connecting takes none of the 4 s.
        var unused = brief.configuration("closing").change(now -> Map.of("round", value));
      }
      assertThat(stored("quorate/v1/config/closing/round")).containsExactly(value);
    }
  }

  @Test
  void a_write_after_the_release_is_rejected() {
    for (int i = 0; i < ROUNDS; i++) {
      HeldLock lock = registry.lock("after").join();
      lock.close();
      assertThatThrownBy(lock.put("after", new byte[1])::join)
          .hasCauseInstanceOf(LockLostException.class);
    }
    assertThat(stored("after")).isEmpty();
  }

  @Test
  void changes_become_versions_in_the_order_of_their_calls() {
    List<CompletableFuture<Long>> changes =
        IntStream.range(0, ROUNDS)
            .mapToObj(i -> registry.configuration("ordered").change(now -> Map.of("n", "" + i)))
            .toList();
    for (int i = 0; i < ROUNDS; i++) {
      assertThat(changes.get(i).join()).isEqualTo(i + 1);
    }
  }

  /** etcd refuses the first size itself, and its gRPC server the second. */
  @ParameterizedTest
  @ValueSource(ints = {1_600_000, 20_000_000})
  void a_campaign_above_the_size_limit_fails_and_leaves_the_election(int bytes) {
    assertThatThrownBy(registry.campaign("large", "x".repeat(bytes))::join)
        .cause()
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("value: %d bytes (expected: less than etcd's --max-request-bytes)", bytes);
    registry.campaign("large", "x".repeat(1_500_000)).join().close();
  }
}
