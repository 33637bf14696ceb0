package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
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
}
