package io.quorate.raft;

import static io.quorate.raft.Group.get;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose state machine's thread is blocked until the test releases it. */
@Timeout(300)
@Tag("integration")
class BlockedMachineTest {
  private final Semaphore gate = new Semaphore(0);

  @Test
  void blocked_leader_reports_it_and_hands_over(@TempDir Path files) {
    try (Group group = Group.of(files, 1, 2, 3)) {
      group.put("tea");
      RaftNode blocked = group.leader();
      blocked.execute(gate::acquireUninterruptibly);
      await()
          .until(() ->
              group.leader().self() != blocked.self()
                  && get(blocked.health()).stall().isPositive());
      assertThat(group.put("milk")).isEqualTo(2);
      gate.release();
      await()
          .until(
              () -> get(blocked.health()), health -> !health.isBehind() && health.stall().isZero());
    }
  }

  @Test
  void forwarded_result_does_not_wait_for_a_blocked_follower(@TempDir Path files) {
    try (Group group = Group.of(files, 1, 2, 3)) {
      group.put("tea");
      RaftNode blocked = group.follower();
      blocked.execute(gate::acquireUninterruptibly);
      await()
          .ignoreExceptionsInstanceOf(RaftException.class)
          .until(() -> get(blocked.propose(Group.bytes("milk"))).length == Integer.BYTES);
      gate.release();
    }
  }

  @Test
  void leader_is_ready_only_after_the_commands_of_earlier_terms(@TempDir Path files) {
    try (Group group = Group.of(files, 1)) {
      group.put("tea");
      group.stop(1);
      RaftNode node = group.start(1);
      for (int listeners = 0; listeners < 2; listeners++) {
        CompletableFuture<List<String>> seen = new CompletableFuture<>();
        node.onLeaderReady(term -> seen.complete(group.words(1).words()));
        assertThat(get(seen)).containsExactly("tea");
      }
    }
  }

  @Test
  void reads_that_wait_for_the_state_machine_count_against_the_limit(@TempDir Path files) {
    CoreConfig core =
        CoreConfig.builder(1).readsMax(4).diskStallLimit(Duration.ofMinutes(1)).build();
    try (Group group =
        new Group(files, Membership.of(1), config -> ReplicaConfig.of(core, 0), config -> config)) {
      RaftNode node = group.node(1);
      node.campaign();
      get(node.read(() -> 0));
      node.execute(gate::acquireUninterruptibly);
      List<CompletableFuture<Integer>> reads = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        reads.add(i % 2 == 0 ? node.read(() -> 0) : node.staleRead(Duration.ofDays(1), () -> 0));
        get(node.status());
      }
      gate.release();
      assertThat(reads).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(16);
    }
  }
}
