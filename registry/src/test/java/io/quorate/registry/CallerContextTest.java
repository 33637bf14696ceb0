package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.quorate.registry.internal.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The registry's work is independent of the gRPC context of its callers. */
class CallerContextTest {
  private final VirtualWorld world = new VirtualWorld();
  private final Registry registry = world.registry(new Faults());

  @AfterEach
  void close() {
    try (world) {
      world.inRequest(registry::close);
    }
  }

  private <T> T inRequest(Supplier<T> handler) {
    AtomicReference<T> result = new AtomicReference<>();
    world.inRequest(() -> result.set(handler.get()));
    return result.get();
  }

  private <T> T completeInRequest(Supplier<CompletableFuture<T>> handler) {
    CompletableFuture<T> result = inRequest(handler);
    world.await(() -> assertThat(result).isDone());
    return result.join();
  }

  @Test
  void a_view_stays_live_after_the_request_that_opened_it() {
    ServiceView view = inRequest(() -> registry.view("orders"));
    completeInRequest(() -> registry.register(Instance.of("orders", "h")).published());
    world.await(() -> assertThat(view.current().instances()).hasSize(1));
    assertThat(view.failure()).isEmpty();
  }

  @Test
  void a_lock_is_acquired_renewed_and_released_outside_the_callers_context() {
    HeldLock lock = completeInRequest(() -> registry.lock("jobs"));
    world.inRequest(() -> world.advance(world.ttl().multipliedBy(2)));
    assertThat(completeInRequest(() -> lock.put("state", new byte[1]))).isPositive();
    world.inRequest(lock::close);
    world.await(() -> assertThat(world.all("quorate/v1/locks/")).isEmpty());
  }

  @Test
  void reads_and_writes_run_outside_the_callers_context() {
    Configuration limits = registry.configuration("limits");
    completeInRequest(() -> limits.change(before -> Map.of("low", "1")));
    assertThat(completeInRequest(limits::entries)).containsEntry("low", "1");
    assertThat(completeInRequest(registry::services)).isEmpty();
  }

  @Test
  void the_caller_keeps_its_context() {
    world.inRequest(() -> {
      Context request = Context.current();
      registry.view("orders").close();
      assertThat(Context.current()).isSameAs(request);
    });
  }

  @Test
  void a_call_excludes_other_tasks_even_if_the_loop_was_idle() {
    EventLoop loop = new EventLoop(world.time.timers(), world.time.ticker(), 1);
    List<String> order = new ArrayList<>();
    new Results(loop, Runnable::run)
        .callOnLoop(() -> {
          loop.execute(() -> order.add("other task"));
          return CompletableFuture.completedFuture(order.add("call"));
        })
        .join();
    assertThat(order).containsExactly("call", "other task");
  }
}
