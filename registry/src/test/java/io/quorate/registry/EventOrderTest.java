package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** The application sees changes in order, even if its executor reorders tasks. */
class EventOrderTest {
  private static final String LIMIT = "quorate/v1/config/orders/limit";

  /**
   * Queues tasks while {@code isBusy} is set. The next submission after that runs them all on the
   * calling thread, in reverse order.
   */
  private static final class ReorderingExecutor implements Executor {
    final Deque<Runnable> tasks = new ArrayDeque<>();
    boolean isBusy;

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
      while (!isBusy && !tasks.isEmpty()) {
        tasks.removeLast().run();
      }
    }
  }

  private final ReorderingExecutor callbacks = new ReorderingExecutor();

  private VirtualWorld world() {
    VirtualWorld world = new VirtualWorld();
    world.callbacks = callbacks;
    return world;
  }

  @Test
  void a_valid_change_is_kept_when_an_invalid_one_follows_immediately() {
    try (VirtualWorld world = world();
        Registry registry = world.registry(new Faults())) {
      ConfigView<Integer> view =
          registry.config("orders", entries -> Integer.valueOf(entries.get("limit")));
      world.put(LIMIT, "1");
      world.await(() -> assertThat(view.current().value()).contains(1));

      callbacks.isBusy = true;
      world.put(LIMIT, "2");
      world.advance(Duration.ofSeconds(1));
      world.put(LIMIT, "none");
      world.advance(Duration.ofSeconds(1));
      assertThat(view.current().value()).contains(1);

      callbacks.isBusy = false;
      // Adding a listener runs the queued reads on the event loop, so both finish before either
      // result is published.
      view.onChange(snapshot -> {});
      world.await(() -> assertThat(view.current().rejected()).isPresent());
      assertThat(view.current().value()).contains(2);
    }
  }

  @Test
  void a_registration_reports_its_loss_before_its_republication() {
    try (VirtualWorld world = world();
        Registry registry = world.registry(new Faults())) {
      List<RegistrationEvent> events = new ArrayList<>();
      Registration registration = registry.register(Instance.of("orders", "10.0.0.1"));
      world.await(() -> assertThat(registration.published()).isCompleted());
      registration.onEvent(events::add);

      callbacks.isBusy = true;
      world.delete("quorate/v1/services/orders/10.0.0.1");
      world.advance(Duration.ofSeconds(10));
      assertThat(callbacks.tasks).isNotEmpty();
      callbacks.isBusy = false;
      callbacks.execute(() -> {});
      assertThat(events).hasSize(2);
      assertThat(events).first().isInstanceOf(RegistrationEvent.Lost.class);
      assertThat(events).last().isInstanceOf(RegistrationEvent.Published.class);
    }
  }
}
