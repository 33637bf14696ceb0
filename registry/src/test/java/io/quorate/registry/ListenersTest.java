package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class ListenersTest {
  @Test
  void a_slow_listener_gets_only_the_latest_state() {
    Deque<Runnable> tasks = new ArrayDeque<>();
    Listeners<Integer> listeners = new Listeners<>(tasks::add);
    List<Integer> received = new ArrayList<>();
    listeners.add(Runnable::run, received::add, () -> 0);
    for (int i = 1; i <= 10_000; i++) {
      listeners.dispatch(i);
      assertThat(tasks).hasSize(1);
    }
    tasks.remove().run();
    assertThat(received).containsExactly(10_000);
    assertThat(tasks).isEmpty();
  }

  @Test
  void a_listener_is_called_again_even_after_it_throws_an_error() {
    Deque<Runnable> tasks = new ArrayDeque<>();
    Listeners<Integer> listeners = new Listeners<>(tasks::add);
    List<Integer> received = new ArrayList<>();
    listeners.add(
        Runnable::run,
        state -> {
          received.add(state);
          throw new AssertionError("of a user");
        },
        () -> 0);
    tasks.remove().run();
    listeners.dispatch(1);
    tasks.remove().run();
    assertThat(received).containsExactly(0, 1);
  }

  @Test
  void a_listener_that_is_closed_while_the_loop_is_busy_is_not_retained() throws Exception {
    Deque<Runnable> loop = new ArrayDeque<>();
    Listeners<Integer> listeners = new Listeners<>(Runnable::run);
    listeners.add(loop::add, state -> {}, () -> 0).close();
    loop.remove().run();
    assertThat(listeners.size()).isZero();
  }

  @Test
  void a_listener_that_is_closed_during_a_delivery_is_not_resubmitted() {
    Deque<Runnable> tasks = new ArrayDeque<>();
    Listeners<Integer> listeners = new Listeners<>(tasks::add);
    listeners.add(
        Runnable::run,
        state -> {
          listeners.dispatch(1);
          listeners.close();
        },
        () -> 0);
    tasks.remove().run();
    assertThat(tasks).isEmpty();
  }

  @Test
  void a_listener_is_removed_once_the_executor_has_shut_down() {
    ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    Listeners<Integer> listeners = new Listeners<>(executor);
    listeners.add(Runnable::run, state -> {}, () -> null);
    executor.close();
    listeners.dispatch(1);
    assertThat(listeners.size()).isZero();
  }
}
