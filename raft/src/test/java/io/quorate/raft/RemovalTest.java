package io.quorate.raft;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.time.Timers;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.session.SessionClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node that keeps running after it was removed from its group. */
@Timeout(300)
@Tag("integration")
final class RemovalTest {
  @TempDir Path root;

  @ParameterizedTest
  @ValueSource(strings = {"follower", "leader", "learner", "stopped"})
  void a_removed_node_rejects_calls_until_it_is_added_again(String kind) {
    try (Group group = Group.of(root, 1, 2, 3)) {
      group.put("first");
      group.settled(1);
      long id = (kind.equals("leader") ? group.leader() : group.follower()).self();
      if (kind.equals("learner")) {
        group.change(new MembershipChange.AddLearner(id));
      }
      if (kind.equals("stopped")) {
        group.stop(id);
      }
      group.change(new MembershipChange.Remove(id));
      RaftNode node = kind.equals("stopped") ? group.start(id) : group.node(id);
      group.put("second");
      assertThatThrownBy(() -> Group.get(node.read(() -> 0).orTimeout(30, TimeUnit.SECONDS)))
          .isInstanceOfSatisfying(
              RaftException.Refused.class, refused -> assertThat(refused.isRemoved()).isTrue());
      assertThatThrownBy(() -> Group.get(node.propose(new byte[1])))
          .hasMessageContaining("removed");
      group.change(new MembershipChange.AddLearner(id));
      await("the re-added node serves reads")
          .until(() -> node.read(() -> true).exceptionally(refused -> false).join());
    }
  }

  @Test
  void a_session_on_a_removed_node_is_not_retried() {
    try (Timers timers = Timers.system("retries")) {
      assertThat(
              SessionClient.open(
                  command -> CompletableFuture.failedFuture(RaftException.Refused.removed()),
                  timers,
                  Duration.ofHours(1)))
          .isCompletedExceptionally();
    }
  }
}
