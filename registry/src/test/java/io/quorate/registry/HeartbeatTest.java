package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.api.WatchGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The watch stream on a {@link CurrentEtcd} to which nothing is written, in virtual time. */
final class HeartbeatTest {
  private static final Duration QUIET = Duration.ofMinutes(2);

  private final VirtualWorld world = new VirtualWorld();
  private final Faults faults = new Faults();
  private final Registry registry = world.registry(faults);

  @AfterEach
  void close() {
    faults.heal();
    registry.close();
    world.close();
  }

  private long streams() {
    return faults.count(WatchGrpc.getWatchMethod());
  }

  @Test
  void a_registration_keeps_its_stream_and_repairs_its_key() {
    registry.register(Instance.of("orders", "10.0.0.1"));
    world.advance(QUIET);
    assertThat(streams()).isEqualTo(1);
    world.delete("quorate/v1/services/orders/10.0.0.1");
    world.advance(Duration.ofSeconds(1));
    assertThat(world.all("quorate/v1/services/")).hasSize(1);
  }

  @Test
  void a_lock_queue_keeps_its_stream_and_hands_the_lock_over() {
    HeldLock held = registry.lock("jobs").join();
    CompletableFuture<HeldLock> waiting = registry.lock("jobs");
    world.compact();
    world.advance(QUIET);
    assertThat(streams()).isEqualTo(1);
    held.close();
    assertThat(waiting).isCompleted();
  }

  @Test
  void a_stream_without_watchers_is_closed_and_reopened_on_demand() {
    registry.lock("jobs").join().close();
    world.advance(QUIET);
    assertThat(streams()).isEqualTo(1);
    ServiceView view = registry.view("orders");
    world.put("quorate/v1/services/orders/x", "{\"host\":\"h\"}");
    assertThat(view.current().instances()).hasSize(1);
    assertThat(streams()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_hanging_member_is_always_detected_within_the_liveness_timeout(boolean hasLease) {
    if (hasLease) {
      registry.register(Instance.of("stock", "10.0.0.1"));
    }
    ServiceView view = registry.view("orders");
    for (int millis = 0; millis <= 7_000; millis += 170) {
      world.await(() -> assertThat(view.current().freshness()).isInstanceOf(Freshness.Live.class));
      world.advance(Duration.ofMillis(millis));
      world.put("quorate/v1/services/orders/x", "{\"host\":\"h\"}");
      world.suspend();
      world.advance(world.config().watchTimeout());
      assertThat(view.current().freshness())
          .as("after %d ms", millis)
          .isInstanceOf(Freshness.Stale.class);
      assertThat(view.failure()).isPresent();
      world.resume();
    }
  }
}
