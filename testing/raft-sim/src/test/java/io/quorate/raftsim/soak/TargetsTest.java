package io.quorate.raftsim.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.time.Ticker;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class TargetsTest {
  private static final ClientEndpoints NODES =
      new ClientEndpoints() {
        @Override
        public Collection<Long> numbers() {
          return List.of(1L, 2L, 3L, 4L);
        }

        @Override
        public @Nullable Path door(long node) {
          return null;
        }
      };

  private final Targets targets =
      new Targets(
          NODES, new Watch(NODES, Ticker.system(), new Findings(what -> {})), new Random(1));

  @Test
  void who_is_on_its_way_in_cannot_be_sent_away_before_it_is_there() {
    targets.join(4);
    assertThat(targets.settled()).containsExactly(1L, 2L, 3L);
    targets.clear();
    assertThat(targets.settled()).containsExactly(1L, 2L, 3L, 4L);
  }

  @Test
  void who_is_on_its_way_out_is_not_sent_away_again() {
    targets.leave(2);
    targets.clear();
    assertThat(targets.settled()).containsExactly(1L, 3L, 4L);
  }

  @Test
  void nobody_is_struck_twice_at_once() {
    targets.strike(List.of(1L, 2L, 3L));
    assertThat(targets.some(2)).containsExactly(4L);
    targets.clear();
    assertThat(targets.some(9)).containsExactlyInAnyOrder(1L, 2L, 3L, 4L);
  }
}
