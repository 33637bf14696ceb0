package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.WatchGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests service views under etcd outages, compactions and faulty watch streams. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
abstract class ViewScenarios {
  private static final String KEYS = "quorate/v1/services/orders/";

  private final boolean isInstalled;
  private final World world;

  /** The faults on the connection of {@code clients}, which owns the view. */
  private final Faults faults = new Faults();

  private final Registry servers;
  private final Registry clients;
  private final ServiceView view;
  private final List<ServiceSnapshot> seen = new CopyOnWriteArrayList<>();

  ViewScenarios(World.Kind kind, Path directory) throws IOException {
    isInstalled = kind == World.Kind.INSTALLED;
    world = kind.open(directory);
    servers = world.registry(new Faults());
    clients = world.registry(faults);
    view = clients.view("orders");
  }

  @AfterEach
  void close() {
    servers.close();
    clients.close();
    world.close();
  }

  private Registration register(int port) {
    Registration registration =
        servers.register(Instance.of("orders", "10.0.0.1").port(Instance.GRPC, port));
    world.await(() -> assertThat(registration.published()).isCompleted());
    return registration;
  }

  private List<Integer> ports() {
    return view.current().instances().stream()
        .map(each -> each.ports().getOrDefault(Instance.GRPC, 0))
        .sorted()
        .toList();
  }

  private void awaitPorts(Integer... expected) {
    world.await(() -> assertThat(ports()).containsExactly(expected));
  }

  private void awaitFreshness(Class<? extends Freshness> expected) {
    world.await(() -> assertThat(view.current().freshness()).isInstanceOf(expected));
  }

  @Test
  void an_instance_is_seen_until_it_is_closed() {
    Registration registration = register(1);
    awaitPorts(1);
    registration.update(instance -> instance.status(Instance.Status.DRAINING));
    world.await(() -> assertThat(view.current().serving()).isEmpty());
    assertThat(ports()).containsExactly(1);
    registration.close();
    awaitPorts();
  }

  @Test
  void a_view_keeps_its_instances_during_an_outage() {
    register(1);
    awaitPorts(1);
    world.kill();
    awaitFreshness(Freshness.Stale.class);
    world.advance(Duration.ofSeconds(2));
    assertThat(view.current().serving()).hasSize(1);
    world.restart();
    register(2);
    awaitPorts(1, 2);
    awaitFreshness(Freshness.Live.class);
  }

  @Test
  void a_start_during_an_outage_uses_the_disk_cache(@TempDir Path saved) {
    RegistryConfig config = world.config().directory(saved);
    register(1);
    Registry earlier = world.registry(new Faults(), config);
    earlier.view("orders");
    world.await(() -> assertThat(saved.resolve("orders.json")).exists());
    earlier.close();
    world.kill();
    Registry later = world.registry(new Faults(), config);
    ServiceView again = later.view("orders");
    world.await(() -> assertThat(again.current().freshness()).isInstanceOf(Freshness.Saved.class));
    assertThat(again.current().serving()).hasSize(1);
    world.restart();
    register(2);
    world.await(() -> assertThat(again.current().serving()).hasSize(2));
    assertThat(again.current().freshness()).isInstanceOf(Freshness.Live.class);
    later.close();
  }

  @Test
  void a_view_follows_an_etcd_that_has_lost_its_data() {
    register(1);
    register(2);
    awaitPorts(1, 2);
    world.wipe();
    awaitFreshness(Freshness.Live.class);
    register(3);
    world.await(() -> assertThat(world.all(KEYS)).hasSize(3));
    awaitPorts(1, 2, 3);
    // Instances that disappeared together are held until they register again.
    world.await(() -> assertThat(view.current().held()).isZero());
  }

  @Test
  void a_watch_resumes_after_its_stream_closes_with_any_status() {
    for (Status.Code code : Status.Code.values()) {
      faults.end(code.toStatus());
      register(10 + code.value());
      world.await(() -> assertThat(ports()).as("%s", code).contains(10 + code.value()));
    }
  }

  @Test
  void streams_that_fail_right_after_opening_lose_no_events() {
    register(1);
    awaitPorts(1);
    faults.kill();
    register(2);
    faults.shortStreams = 5;
    faults.heal();
    awaitPorts(1, 2);
    assertThat(faults.shortStreams).isZero();
    register(3);
    awaitPorts(1, 2, 3);
  }

  @Test
  void after_a_compaction_listeners_are_notified_only_of_differences() {
    for (int port = 1; port <= 100; port++) {
      register(port);
    }
    world.await(() -> assertThat(ports()).hasSize(100));
    view.onChange(seen::add);
    world.await(() -> assertThat(seen).hasSize(1));
    faults.kill();
    awaitFreshness(Freshness.Stale.class);
    world.put("other", "");
    world.put("other", "");
    world.compact();
    faults.heal();
    awaitFreshness(Freshness.Live.class);
    assertThat(seen).hasSize(1);

    faults.kill();
    awaitFreshness(Freshness.Stale.class);
    for (int port = 101; port <= 103; port++) {
      register(port);
    }
    world.compact();
    faults.heal();
    awaitFreshness(Freshness.Live.class);
    world.await(() -> assertThat(seen).hasSize(2));
    assertThat(ports()).hasSize(103);
  }

  @Test
  void a_member_that_hangs_is_noticed() {
    register(1);
    awaitPorts(1);
    world.suspend();
    awaitFreshness(Freshness.Stale.class);
    assertThat(view.current().serving()).hasSize(1);
    world.resume();
    awaitFreshness(Freshness.Live.class);
  }

  @Test
  void an_idle_view_stays_live_on_one_stream() {
    register(1);
    awaitPorts(1);
    awaitFreshness(Freshness.Live.class);
    // Its watcher starts above the store's revision, and nothing is written afterwards.
    ServiceView idle = clients.view("payments");
    world.await(() -> assertThat(idle.first()).isCompleted());
    var stale = idle.when(now -> !(now.freshness() instanceof Freshness.Live));
    long streams = faults.count(WatchGrpc.getWatchMethod());
    world.compact();
    world.advance(world.config().watchTimeout().multipliedBy(3));
    assertThat(stale).isNotDone();
    assertThat(faults.count(WatchGrpc.getWatchMethod())).isEqualTo(streams);
    register(2);
    awaitPorts(1, 2);
  }

  @Test
  void a_stale_view_reports_the_reason() {
    awaitFreshness(Freshness.Live.class);
    assertThat(view.failure()).isEmpty();
    List<String> reasons = new CopyOnWriteArrayList<>();
    view.onFailure(reasons::add);
    faults.kill();
    world.await(() -> assertThat(reasons).isNotEmpty());
    assertThat(reasons.getFirst()).contains("UNAVAILABLE");
    assertThat(view.failure()).isPresent();
    faults.heal();
    awaitFreshness(Freshness.Live.class);
    assertThat(view.failure()).isEmpty();
  }

  @Test
  void a_listener_that_fails_is_called_again() {
    view.onChange(snapshot -> {
      seen.add(snapshot);
      throw new IllegalStateException("the listener's own fault");
    });
    world.await(() -> assertThat(seen).hasSize(1));
    register(1);
    world.await(() -> assertThat(seen).hasSize(2));
    register(2);
    world.await(() -> assertThat(seen).hasSize(3));
  }

  @Test
  void a_slow_listener_gets_the_latest_state() throws Exception {
    assumeTrue(isInstalled, "listeners of a virtual world are called by its only thread");
    CountDownLatch isSlow = new CountDownLatch(1);
    view.onChange(snapshot -> {
      seen.add(snapshot);
      await(isSlow);
    });
    AtomicReference<ServiceSnapshot> received = new AtomicReference<>(view.current());
    view.onChange(received::set); // Notified after the slow listener.
    world.await(() -> assertThat(seen).hasSize(1));
    for (int weight = 1; weight <= 1_000; weight++) {
      world.put(KEYS + "x", "{\"host\":\"h\",\"weight\":%d}".formatted(weight));
    }
    world.await(() ->
        assertThat(received.get().instances()).singleElement().returns(1_000, Instance::weight));
    isSlow.countDown();
    world.await(() -> assertThat(seen.getLast()).isEqualTo(view.current()));
    assertThat(seen).hasSize(2);
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void instances_that_disappear_together_are_held_for_a_limited_time() {
    IntStream.rangeClosed(1, 10).forEach(this::register);
    world.await(() -> assertThat(ports()).hasSize(10));
    servers.close();
    world.put(KEYS + "last", "{\"host\":\"h\"}");
    world.await(() -> assertThat(view.current().instances()).hasSize(1));

    for (int i = 0; i < 10; i++) {
      world.put(KEYS + i, "{\"host\":\"h\"}");
    }
    world.await(() -> assertThat(view.current().instances()).hasSize(11));
    for (int i = 0; i < 10; i++) {
      world.delete(KEYS + i);
    }
    world.await(() -> assertThat(view.current().held()).isEqualTo(10));
    ServiceSnapshot holding = view.current();
    assertThat(holding.serving()).hasSize(11);
    assertThat(holding.instances().stream().filter(each -> !holding.isHeld(each)))
        .extracting(Instance::id)
        .containsExactly("last");
    Random random = new Random(1);
    assertThat(Stream.generate(() -> holding.choose(any -> true, random).orElseThrow()).limit(100))
        .extracting(Instance::id)
        .containsOnly("last");
    world.put(KEYS + 0, "{\"host\":\"h\"}");
    world.await(() -> assertThat(view.current().held()).isEqualTo(9));
    assertThat(view.current().instances().getFirst().metadata()).isEmpty();
    world.delete(KEYS + 0);
    world.advance(world.config().selfPreservation());
    world.await(() -> assertThat(view.current().serving()).hasSize(1));
  }

  @Test
  void one_transaction_causes_one_notification() {
    view.onChange(seen::add);
    world.await(() -> assertThat(seen).hasSize(1));
    var request = TxnRequest.newBuilder();
    for (int i = 0; i < 100; i++) {
      request
          .addSuccessBuilder()
          .getRequestPutBuilder()
          .setKey(ByteString.copyFromUtf8(KEYS + i))
          .setValue(ByteString.copyFromUtf8("{\"host\":\"h\"}"));
    }
    world.keys().txn(request.build());
    world.await(() -> assertThat(seen).hasSize(2));
    assertThat(seen.getLast().instances()).hasSize(100);
  }

  @Test
  void a_view_ignores_unreadable_keys_and_other_services() {
    register(1);
    world.put(KEYS + "broken", "{");
    world.put("quorate/v1/services/orders-admin/x", "{\"host\":\"h\"}");
    register(2);
    awaitPorts(1, 2);
    assertThat(clients.services())
        .succeedsWithin(Duration.ofSeconds(60))
        .isEqualTo(new TreeSet<>(Set.of("orders", "orders-admin")));
  }

  @Test
  void duplicate_responses_are_ignored() {
    faults.isRepeating = true;
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    view.onChange(snapshot -> sizes.add(snapshot.instances().size()));
    world.await(() -> assertThat(sizes).containsExactly(0));
    register(1);
    world.await(() -> assertThat(sizes).containsExactly(0, 1));
    register(2);
    world.await(() -> assertThat(sizes).containsExactly(0, 1, 2));
  }

  @Test
  void a_thousand_views_need_one_stream() {
    long before = faults.count(WatchGrpc.getWatchMethod());
    List<ServiceView> all = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      all.add(clients.view("orders"));
    }
    register(1);
    world.await(
        () -> assertThat(all).allSatisfy(each -> assertThat(each.current().serving()).hasSize(1)));
    assertThat(faults.count(WatchGrpc.getWatchMethod()) - before).isLessThanOrEqualTo(1);
  }

  @Test
  void a_diverged_view_is_detected_and_reloaded() {
    register(1);
    awaitPorts(1);
    awaitFreshness(Freshness.Live.class);
    faults.isDropping = true;
    register(2);
    world.advance(Duration.ofMillis(500));
    faults.isDropping = false;
    register(3);
    awaitPorts(1, 3);
    world.advance(world.config().checkEvery());
    awaitPorts(1, 2, 3);
  }

  @Test
  void a_watch_is_recreated_if_its_creation_gets_no_response() {
    register(1);
    Faults losing = new Faults();
    losing.dropOnce(WatchGrpc.getWatchMethod());
    try (Registry another = world.registry(losing)) {
      ServiceView next = another.view("orders");
      world.await(() -> assertThat(losing.count(WatchGrpc.getWatchMethod())).isPositive());
      world.advance(world.config().watchTimeout().multipliedBy(4));
      world.await(() -> assertThat(next.current().freshness()).isInstanceOf(Freshness.Live.class));
      assertThat(losing.count(WatchGrpc.getWatchMethod())).isGreaterThan(1);
    }
  }

  /** No later event reveals the gap, so only the periodic check can detect it. */
  @Test
  void a_view_that_missed_the_last_event_is_reloaded() {
    register(1);
    Registration last = register(2);
    awaitPorts(1, 2);
    awaitFreshness(Freshness.Live.class);
    faults.isDropping = true;
    last.close();
    world.advance(Duration.ofMillis(500));
    faults.isDropping = false;
    assertThat(ports()).containsExactly(1, 2);
    world.advance(world.config().checkEvery());
    awaitPorts(1);
  }

  @Test
  void a_drain_marker_with_an_unknown_status_is_ignored() {
    register(1);
    world.put(KEYS + "10.0.0.1:1/order", "{\"status\":\"resting\"}");
    register(2);
    awaitPorts(1, 2);
    try (Registry another = world.registry(new Faults())) {
      ServiceView next = another.view("orders");
      world.await(() -> assertThat(next.current().serving()).hasSize(2));
    }
  }

  @Test
  void a_condition_can_await_freshness_and_fails_when_the_view_closes() {
    register(1);
    awaitPorts(1);
    world.kill();
    awaitFreshness(Freshness.Stale.class);
    var live = view.when(now -> now.freshness() instanceof Freshness.Live);
    assertThat(live).isNotDone();
    world.restart();
    world.await(() -> assertThat(live).isCompleted());

    var never = view.when(now -> now.instances().size() > 9);
    clients.close();
    assertThat(never)
        .failsWithin(Duration.ofSeconds(60))
        .withThrowableThat()
        .withMessageContaining("the view is closed");
  }

  @Test
  void a_view_reopened_during_an_outage_has_the_last_known_instances() {
    register(1);
    awaitPorts(1);
    view.close();
    world.kill();
    ServiceView next = clients.view("orders");
    world.await(() -> assertThat(next.current().serving()).hasSize(1));
    world.restart();
  }

  @Test
  void a_closed_view_keeps_its_last_instances() {
    register(1);
    awaitPorts(1);
    clients.close();
    awaitFreshness(Freshness.Stale.class);
    assertThat(view.current().serving()).hasSize(1);
  }

  @Test
  void an_operator_can_drain_an_instance() {
    register(1);
    awaitPorts(1);
    var unused = clients.drain("orders", "10.0.0.1:1");
    world.await(() -> assertThat(view.current().serving()).isEmpty());
    assertThat(ports()).containsExactly(1);
    unused = clients.undrain("orders", "10.0.0.1:1");
    world.await(() -> assertThat(view.current().serving()).hasSize(1));
    assertThat(clients.drain("orders", "10.0.0.1:2"))
        .failsWithin(Duration.ofSeconds(60))
        .withThrowableThat()
        .withMessageContaining(
            "instance: '10.0.0.1:2' (expected: a registered instance of orders)");
  }
}
