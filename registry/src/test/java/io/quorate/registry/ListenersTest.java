package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class ListenersTest {
  @Test
  void a_slow_listener_gets_the_latest_state_alone() {
    Deque<Runnable> tasks = new ArrayDeque<>();
    Listeners<Integer> listeners = new Listeners<>(tasks::add);
    List<Integer> told = new ArrayList<>();
    listeners.add(Runnable::run, told::add, () -> 0);
    for (int i = 1; i <= 10_000; i++) {
      listeners.tell(i);
      assertThat(tasks).hasSize(1);
    }
    tasks.remove().run();
    assertThat(told).containsExactly(10_000);
    assertThat(tasks).isEmpty();
  }

  @Test
  void a_listener_that_fails_is_called_again_whatever_it_threw() {
    Deque<Runnable> tasks = new ArrayDeque<>();
    Listeners<Integer> listeners = new Listeners<>(tasks::add);
    List<Integer> told = new ArrayList<>();
    listeners.add(
        Runnable::run,
        state -> {
          told.add(state);
          throw new AssertionError("of a user");
        },
        () -> 0);
    tasks.remove().run();
    listeners.tell(1);
    tasks.remove().run();
    assertThat(told).containsExactly(0, 1);
  }
}
