package io.quorate.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.Status;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.testsupport.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Writes that the application does not wait for, with delayed requests and a hanging etcd. */
@Timeout(300)
final class WriteOrderTest {
  private static final String LOCKS = "quorate/v1/locks/";

  private final VirtualWorld world = new VirtualWorld();
  private final Faults faults = new Faults();
  private final Registry registry =
      world.registry(
          faults, world.config().ttl(Duration.ofMinutes(1)).watchTimeout(Duration.ofMinutes(1)));
  private final Configuration limits = registry.configuration("limits");
  private final HeldLock lock = registry.lock("jobs").join();
  private final List<Runnable> delayed = new ArrayList<>();

  @AfterEach
  void close() {
    faults.heal();
    registry.close();
    world.close();
  }

  private CompletableFuture<Long> put(String key, String value) {
    return lock.put(key, value.getBytes(UTF_8));
  }

  private CompletableFuture<Long> set(String value) {
    return limits.change(now -> Map.of("pool", value));
  }

  private List<String> stored(String prefix) {
    return world.all(prefix).stream().map(each -> each.getValue().toStringUtf8()).toList();
  }

  /** Keeps the request of a call in the network until {@link #deliver}. */
  private <T> CompletableFuture<T> delay(Supplier<CompletableFuture<T>> call) {
    faults.network = () -> delayed::add;
    CompletableFuture<T> result = call.get();
    faults.network = () -> Runnable::run;
    return result;
  }

  private void deliver() {
    while (!delayed.isEmpty()) {
      delayed.removeFirst().run();
    }
  }

  private static Throwable failure(CompletableFuture<?> write) {
    assertThat(write).isCompletedExceptionally();
    return catchThrowable(write::join).getCause();
  }

  private static void assertNotSent(CompletableFuture<?> write) {
    assertThat(Status.fromThrowable(failure(write)).getDescription())
        .startsWith("not sent, because an earlier write to ");
  }

  @Test
  void a_write_waits_for_earlier_ones_to_its_own_key_only() {
    CompletableFuture<Long> first = delay(() -> put("a", "1"));
    CompletableFuture<Long> deletion = lock.delete("a");
    CompletableFuture<Long> last = registry.lock("other").join().put("a", "3".getBytes(UTF_8));
    assertThat(put("b", "1")).isCompleted();
    assertThat(set("1")).isCompleted();
    assertThat(stored("a")).isEmpty();
    deliver();
    assertThat(List.of(first.join(), deletion.join(), last.join())).isSorted();
    assertThat(stored("a")).containsExactly("3");
  }

  @Test
  void changes_and_rollbacks_keep_their_order_across_handles() {
    CompletableFuture<Long> first = delay(() -> set("1"));
    CompletableFuture<Long> second =
        registry.configuration("limits").change(now -> Map.of("pool", now.get("pool") + "2"));
    CompletableFuture<Long> rollback = limits.rollback(1);
    assertThat(registry.configuration("other").change(now -> Map.of("a", "1"))).isCompleted();
    deliver();
    assertThat(List.of(first.join(), second.join(), rollback.join())).containsExactly(1L, 2L, 3L);
    assertThat(limits.history().join())
        .extracting(version -> version.entries().get("pool"))
        .containsExactly("1", "12", "1");
  }

  @Test
  void undrain_does_not_overtake_drain() {
    registry.register(Instance.of("orders", "a"));
    CompletableFuture<Void> drain = delay(() -> registry.drain("orders", "a"));
    CompletableFuture<Void> undrain = registry.undrain("orders", "a");
    deliver();
    assertThat(List.of(drain, undrain)).allSatisfy(each -> assertThat(each).isCompleted());
    assertThat(stored("quorate/v1/services/orders/a/")).isEmpty();
  }

  @Test
  void the_release_follows_the_writes_and_a_try_lock_follows_the_release() {
    CompletableFuture<Long> first = delay(() -> put("a", "1"));
    CompletableFuture<Long> second = put("a", "2");
    lock.close();
    assertThat(lock.isHeld()).isFalse();
    assertThat(failure(put("b", "late"))).isInstanceOf(LockLostException.class);
    CompletableFuture<HeldLock> again = registry.lockWithin("jobs", Duration.ZERO);
    world.advance(Duration.ofMillis(200));
    assertThat(again).isNotDone();
    deliver();
    assertThat(first.join()).isLessThan(second.join());
    assertThat(again.join().token()).isGreaterThan(second.join());
  }

  @Test
  void cancelling_a_future_changes_neither_the_write_nor_the_order() {
    delay(() -> put("a", "1")).cancel(true);
    put("a", "2").cancel(true);
    lock.close();
    assertThat(stored("a")).isEmpty();
    deliver();
    assertThat(stored("a")).containsExactly("2");
    assertThat(stored(LOCKS)).isEmpty();
  }

  @Test
  void one_timeout_fails_all_queued_writes_and_the_lock_is_still_released() {
    faults.suspend();
    List<CompletableFuture<Long>> puts =
        IntStream.range(0, 10).mapToObj(i -> put("a", "" + i)).toList();
    List<CompletableFuture<Long>> changes = List.of(set("1"), set("2"), limits.rollback(1));
    lock.close();
    world.advance(world.config().timeout());
    assertThat(failure(puts.getFirst())).hasMessageStartingWith("CANCELLED: no response within");
    puts.stream().skip(1).forEach(WriteOrderTest::assertNotSent);
    world.await(() -> assertThat(changes.getFirst()).isCompletedExceptionally());
    changes.stream().skip(1).forEach(WriteOrderTest::assertNotSent);

    faults.heal();
    world.advance(Duration.ofSeconds(10)); // Much less than the lease's TTL.
    assertThat(stored(LOCKS)).isEmpty();
    assertThat(stored("a")).isEmpty();
    assertThat(set("3")).isCompletedWithValue(1L);
  }

  @Test
  void a_write_that_timed_out_cannot_overwrite_a_later_one() {
    CompletableFuture<Long> unknown = delay(() -> put("a", "old"));
    world.advance(world.config().timeout().minusSeconds(1));
    CompletableFuture<Long> inFlight = delay(() -> put("b", "kept"));
    CompletableFuture<Long> next = unknown.exceptionallyCompose(failed -> put("a", "new"));
    world.await(() -> assertThat(next).isCompleted());
    assertThat(inFlight).isNotDone();
    deliver();
    assertThat(stored("a")).containsExactly("new");
    assertThat(inFlight).isCompleted();
    assertThat(stored("b")).containsExactly("kept");
    assertThat(lock.isHeld()).isTrue();
  }

  @Test
  void a_change_that_timed_out_cannot_overwrite_a_later_one_that_changed_nothing() {
    set("kept").join();
    Iterator<Executor> readThenDelay = List.<Executor>of(Runnable::run, delayed::add).iterator();
    CompletableFuture<Long> unknown =
        limits.change(now -> {
          faults.network = readThenDelay::next;
          return Map.of("pool", "late");
        });
    faults.network = () -> Runnable::run;
    world.await(() -> assertThat(unknown).isCompletedExceptionally());
    assertThat(set("kept")).isCompletedWithValue(2L);
    deliver();
    assertThat(stored("quorate/v1/config/limits/")).containsExactly("kept");
    assertThat(set("kept")).isCompletedWithValue(2L);
  }

  @Test
  void a_change_that_is_at_fault_itself_fails_alone() {
    RuntimeException ownCall = Status.UNAVAILABLE.asRuntimeException();
    CompletableFuture<Long> first = delay(() -> set("1"));
    CompletableFuture<Long> throwing =
        limits.change(now -> {
          throw ownCall;
        });
    CompletableFuture<Long> tooLarge = set("x".repeat(2 << 20));
    CompletableFuture<Long> missing = limits.rollback(7);
    CompletableFuture<Long> last = set("2");
    deliver();
    assertThat(failure(throwing)).isSameAs(ownCall);
    assertThat(failure(tooLarge)).isInstanceOf(IllegalArgumentException.class);
    assertThat(failure(missing)).isInstanceOf(NoSuchElementException.class);
    assertThat(List.of(first.join(), last.join())).containsExactly(1L, 2L);
  }

  @Test
  void the_queued_writes_of_a_lost_lock_fail_without_a_request() {
    CompletableFuture<Long> first = delay(() -> put("a", "first"));
    List<CompletableFuture<Long>> queued =
        IntStream.range(0, 10_000).mapToObj(i -> put("a", "" + i)).toList();
    world.delete(world.all(LOCKS).getFirst().getKey().toStringUtf8());
    assertThat(lock.lost()).isCompleted();
    long requests = faults.count(KVGrpc.getTxnMethod());
    deliver();
    assertThat(failure(first)).isInstanceOf(LockLostException.class);
    assertThat(failure(queued.getLast())).isInstanceOf(LockLostException.class);
    assertThat(faults.count(KVGrpc.getTxnMethod())).isEqualTo(requests);
    assertThat(stored("a")).isEmpty();
  }

  @Test
  void waiting_writes_are_limited_in_bytes_and_give_their_space_back() {
    byte[] mebibyte = new byte[1 << 20];
    for (boolean fails : List.of(true, false, true)) {
      var unused = delay(() -> put("a", "first"));
      List<CompletableFuture<Long>> queued =
          IntStream.range(0, 64).mapToObj(i -> lock.put("a", mebibyte)).toList();
      assertThat(queued.get(62)).isNotDone();
      assertThat(failure(queued.get(63)))
          .isInstanceOf(IllegalStateException.class)
          .hasMessage(
              "the write to a was not sent, because 64 MiB of writes are queued; wait for earlier"
                  + " writes before making more");
      assertThat(lock.put("b", mebibyte)).isCompleted();
      if (fails) {
        world.await(() -> assertThat(queued.get(62)).isCompletedExceptionally());
      } else {
        deliver();
        assertThat(queued.get(62)).isCompleted();
      }
    }
  }

  /** Calls {@link Registry#close} on another thread, and returns once that waits for etcd. */
  private Thread beginClosing() {
    Thread closing = Thread.ofPlatform().start(registry::close);
    Await.await()
        .until(() ->
            !closing.isAlive() || (!lock.isHeld() && closing.getState() == Thread.State.WAITING));
    return closing;
  }

  @Test
  void closing_the_registry_completes_earlier_writes_and_rejects_later_ones() throws Exception {
    List<CompletableFuture<Long>> earlier =
        List.of(delay(() -> put("a", "1")), put("a", "2"), delay(() -> set("1")), set("2"));
    Thread closing = beginClosing();
    assertThat(failure(put("a", "3"))).isInstanceOf(LockLostException.class);
    assertThat(failure(set("3"))).hasMessage("the registry is closed");
    deliver();
    closing.join();
    assertThat(earlier).allSatisfy(each -> assertThat(each).isCompleted());
    assertThat(stored("a")).containsExactly("2");
    assertThat(stored("quorate/v1/config/limits/")).containsExactly("2");
    assertThat(stored(LOCKS)).isEmpty();
  }

  @Test
  void closing_the_registry_gives_up_on_slow_writes_in_time_to_release_the_lock() throws Exception {
    faults.hold(KVGrpc.getTxnMethod());
    List<CompletableFuture<Long>> puts = List.of(put("a", "1"), put("a", "2"), put("a", "3"));
    Thread closing = beginClosing();
    world.advance(Duration.ofSeconds(2));
    faults.deliver();
    assertThat(stored(LOCKS)).hasSize(1);
    world.advance(Duration.ofSeconds(2));
    assertThat(stored(LOCKS)).isEmpty();
    closing.join();
    assertThat(puts.get(0)).isCompleted();
    assertThat(failure(puts.get(1))).hasMessage("CANCELLED: the registry is closed");
    assertNotSent(puts.get(2));
  }

  @Test
  void a_lock_without_writes_costs_two_transactions_and_a_deletion() {
    long transactions = faults.count(KVGrpc.getTxnMethod());
    long all = faults.count();
    registry.lock("other").join().close();
    assertThat(faults.count(KVGrpc.getTxnMethod()) - transactions).isEqualTo(2);
    assertThat(faults.count(KVGrpc.getDeleteRangeMethod())).isOne();
    assertThat(faults.count() - all).isEqualTo(3);
  }
}
