package io.quorate.playground.raft;

import static io.quorate.playground.raft.Client.Fate.COMMITTED;
import static io.quorate.playground.raft.Client.Fate.LOST;
import static io.quorate.playground.raft.Client.Fate.PENDING;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.playground.run.Story;
import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Message;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The claims of each story's narration. A log is written as terms and values: {@code 1 1A 2}. */
final class RaftStoriesTest {

  private static Cluster after(String id, String stage) {
    Story story = requireNonNull(RaftStories.all().get(id)).get();
    int end =
        story.stages().stream().filter(s -> s.id().equals(stage)).findFirst().orElseThrow().end();
    Cluster cluster = new Cluster(story.run().seed());
    story.run().steps().subList(0, end).forEach(cluster::apply);
    return cluster;
  }

  private static List<String> logs(Cluster cluster) {
    return cluster.nodes.stream()
        .map(node ->
            node.disk.log().stream()
                .map(entry -> entry.term() + Client.value(entry.payload()))
                .collect(joining(" ")))
        .toList();
  }

  private static List<Integer> nodesThatAre(Role role, Cluster cluster) {
    return cluster.nodes.stream().filter(node -> node.is(role)).map(node -> node.id).toList();
  }

  private static List<Client.Fate> fates(Cluster cluster) {
    return cluster.client.writes().stream().map(cluster.client::fate).toList();
  }

  private static long term(Cluster cluster, int node) {
    return cluster.node(node).status().hardState().term();
  }

  @Test
  void a_pre_vote_changes_no_term_and_the_own_vote_is_durable_before_the_requests() {
    Cluster timeout = after("election", "timeout");
    assertThat(nodesThatAre(Role.PRE_CANDIDATE, timeout)).containsExactly(1);
    assertThat(timeout.nodes).allMatch(node -> term(timeout, node.id) == 0);

    Cluster vote = after("election", "vote");
    assertThat(vote.node(1).disk.durableHardState()).isEqualTo(new HardState(1, 1));
    assertThat(vote.network.inFlight())
        .hasSize(4)
        .allMatch(each -> each.message() instanceof Message.RequestVote);
  }

  @Test
  void the_next_leader_has_the_write_that_the_first_one_committed() {
    assertThat(logs(after("election", "leader"))).containsOnly("1");
    assertThat(fates(after("election", "write"))).containsExactly(COMMITTED);

    Cluster failover = after("election", "failover");
    assertThat(nodesThatAre(Role.LEADER, failover)).containsExactly(3);
    assertThat(logs(failover).subList(1, 5)).containsOnly("1 1A 2");
  }

  @Test
  void an_isolated_leader_commits_nothing_and_steps_down() {
    Cluster partition = after("isolated-leader", "partition");
    assertThat(nodesThatAre(Role.LEADER, partition)).containsExactly(1);
    assertThat(logs(partition)).containsExactly("1 1A 1B", "1 1A 1B", "1 1A", "1 1A", "1 1A");
    assertThat(fates(partition)).containsExactly(COMMITTED, PENDING);

    assertThat(nodesThatAre(Role.LEADER, after("isolated-leader", "step-down"))).isEmpty();
  }

  @Test
  void the_majority_s_write_replaces_that_of_the_isolated_leader() {
    Cluster majority = after("isolated-leader", "majority");
    assertThat(nodesThatAre(Role.LEADER, majority)).containsExactly(4);
    assertThat(List.of(term(majority, 1), term(majority, 2))).containsOnly(1L);
    assertThat(logs(majority)).startsWith("1 1A 1B", "1 1A 1B", "1 1A 2 2C");

    Cluster heal = after("isolated-leader", "heal");
    assertThat(logs(heal)).containsOnly("1 1A 2 2C");
    assertThat(fates(heal)).containsExactly(COMMITTED, LOST, COMMITTED);
  }

  @Test
  void figure_8_begins_with_two_different_entries_at_one_index() {
    assertThat(logs(after("figure-8", "a"))).containsExactly("1 1A", "1 1A", "1", "1", "1");

    Cluster b = after("figure-8", "b");
    assertThat(nodesThatAre(Role.LEADER, b)).containsExactly(5);
    assertThat(logs(b)).containsExactly("1 1A", "1 1A", "1", "1", "1 2");
  }

  @Test
  void a_leader_that_sees_an_entry_of_an_old_term_on_a_majority_does_not_commit_it() {
    Cluster c = after("figure-8", "c");
    Status leader = c.node(1).status();

    assertThat(leader.role()).isEqualTo(Role.LEADER);
    assertThat(logs(c)).containsExactly("1 1A 3", "1 1A 3", "1 1A", "1", "1 2");
    assertThat(leader.followers())
        .filteredOn(follower -> follower.match() >= 2)
        .extracting(Status.Follower::node)
        .containsExactly(2L, 3L);
    assertThat(leader.commitIndex()).isLessThan(2);
    assertThat(fates(c)).containsExactly(PENDING);
  }

  @Test
  void the_entry_that_was_on_a_majority_is_overwritten() {
    Cluster d = after("figure-8", "d");
    assertThat(nodesThatAre(Role.LEADER, d)).containsExactly(5);
    assertThat(logs(d)).containsExactly("1 1A 3", "1 2 4", "1 2 4", "1 2 4", "1 2 4");

    Cluster rule = after("figure-8", "rule");
    assertThat(logs(rule)).containsOnly("1 2 4 4B");
    assertThat(fates(rule)).containsExactly(LOST, COMMITTED);
  }
}
