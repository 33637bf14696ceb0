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
        public Collection<Long> nodeIds() {
          return List.of(1L, 2L, 3L, 4L);
        }

        @Override
        public @Nullable Path socketPath(long node) {
          return null;
        }
      };

  private final Targets targets =
      new Targets(
          NODES,
          new ClusterMonitor(NODES, Ticker.system(), new Findings(what -> {})),
          new Random(1));

  @Test
  void a_joining_node_is_not_a_candidate_for_removal() {
    targets.join(4);
    assertThat(targets.stableMembers()).containsExactly(1L, 2L, 3L);
    targets.clear();
    assertThat(targets.stableMembers()).containsExactly(1L, 2L, 3L, 4L);
  }

  @Test
  void a_leaving_node_is_not_removed_again() {
    targets.leave(2);
    targets.clear();
    assertThat(targets.stableMembers()).containsExactly(1L, 3L, 4L);
  }

  @Test
  void a_node_with_an_active_fault_is_not_selected_again() {
    targets.markAffected(List.of(1L, 2L, 3L));
    assertThat(targets.some(2)).containsExactly(4L);
    targets.clear();
    assertThat(targets.some(9)).containsExactlyInAnyOrder(1L, 2L, 3L, 4L);
  }
}
