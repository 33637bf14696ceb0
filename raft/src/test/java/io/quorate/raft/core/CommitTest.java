package io.quorate.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.NodeIds;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the rules for advancing the commit index. */
class CommitTest {

  @Test
  void an_entry_is_committed_once_it_is_durable_on_a_quorum() {
    OneCore leader = OneCore.of(1, 2, 3, 4, 5).ready();
    leader.propose(1).persistAll().endTurn().clearEffects();

    leader.ack(2, 2);
    assertThat(leader.takeEffects()).isEmpty();
    leader.ack(3, 2);
    assertThat(leader.takeEffects()).containsExactly("apply 2");
  }

  @Test
  void the_leaders_own_copy_counts_once_it_is_durable() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.propose(1).endTurn().clearEffects();

    leader.ack(2, 2);
    assertThat(leader.takeEffects()).isEmpty();
    assertThat(leader.status().commitIndex()).isEqualTo(1);
    leader.persistAll();
    assertThat(leader.takeEffects()).containsExactly("apply 2");
  }

  @Test
  void the_leader_may_commit_before_its_own_fsync_but_applies_after_it() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    leader.propose(1).endTurn().clearEffects();

    leader.ack(2, 2).ack(3, 2);
    assertThat(leader.status().commitIndex()).isEqualTo(2);
    assertThat(leader.takeEffects()).isEmpty();
    leader.persistAll();
    assertThat(leader.takeEffects()).containsExactly("apply 2");
  }

  @Test
  void entries_of_earlier_terms_commit_with_the_first_entry_of_the_current_term() {
    OneCore leader = OneCore.withLog(new HardState(2, 0), 1, 2).elected().endTurn().clearEffects();

    leader.ack(2, 2);
    leader.ack(3, 2);
    assertThat(leader.takeEffects()).isEmpty();
    assertThat(leader.status().commitIndex()).isZero();
    leader.ack(2, 3);
    assertThat(leader.takeEffects()).containsExactly("apply 3");
  }

  @Test
  void learners_do_not_count() {
    OneCore leader = OneCore.of(Membership.of(NodeIds.of(1, 2, 3), NodeIds.of(4, 5))).ready();
    leader.propose(1).persistAll().endTurn().clearEffects();

    leader.ack(4, 2).ack(5, 2);
    assertThat(leader.takeEffects()).isEmpty();
    leader.ack(3, 2);
    assertThat(leader.takeEffects()).containsExactly("apply 2");
  }

  /**
   * Figure 8 of the paper: (a) S1 leads term 2 and replicates its entry to S2 only; (b) S5 leads
   * term 3 and has an entry of its own; (c) S1 leads term 4 and replicates the entry of term 2 to a
   * majority, which must not count, for (d) S5 may still win and overwrite it; unless (e) an entry
   * of term 4 is on a majority as well.
   */
  @Test
  void an_entry_of_an_old_term_on_a_majority_may_still_be_overwritten() {
    CoreCluster group = CoreCluster.of(5).elect(1);
    assertThat(group.node(1).term()).isEqualTo(1);
    long base = group.node(1).status().lastIndex();

    // (a) The entry at base + 1 reaches node 2 alone.
    group.cut(envelope -> envelope.to() > 2);
    group.propose(1, 1).settle();
    assertThat(group.node(2).status().lastIndex()).isEqualTo(base + 1);
    assertThat(group.node(1).status().commitIndex()).isEqualTo(base);
    group.node(1).crash();

    // (b) Node 5 wins with the votes of 3 and 4, but replicates nothing.
    group.cut(envelope -> envelope.to() == 2);
    group.advance(Duration.ofSeconds(1));
    group.cut(envelope ->
        envelope.to() == 2
            || (envelope.from() == 5 && envelope.message() instanceof Message.Append));
    group.node(5).step(new Input.Campaign());
    group.settle();
    assertThat(group.leader()).isNotNull().extracting(CoreNode::id).isEqualTo(5L);
    long second = group.node(5).term();
    group.node(5).crash();

    reelectAndReplicateOldEntry(group, base, second);
    CoreNode three = group.node(3);

    // (d) Node 1 fails, node 5 comes back and overwrites it everywhere.
    group.heal();
    group.node(1).crash();
    group.node(5).restart();
    group.now += Duration.ofSeconds(2).toNanos();
    group.elect(5).elect(5);
    assertThat(group.node(5).core().isLeader()).isTrue();
    assertThat(three.log()).isEqualTo(group.node(5).log());
    assertThat(three.log()).contains(second + "/" + (base + 1) + " new term");
    group.node(1).restart();
    group.advance(Duration.ofSeconds(1));
    assertThat(group.node(1).log()).isEqualTo(group.node(5).log());
  }

  private static void reelectAndReplicateOldEntry(CoreCluster group, long base, long second) {
    // (c) Node 1 is back, wins with 2 and 3, and its old entry reaches a majority.
    group.heal();
    group.node(1).restart();
    group.cut(envelope ->
        envelope.to() > 3
            || (envelope.from() == 1
                && envelope.message() instanceof Message.Append append
                && append.lastIndex() > base + 1));
    group.now += Duration.ofSeconds(2).toNanos();
    // The first campaign only updates node 1 to the current term.
    group.elect(1).elect(1);
    assertThat(group.node(1).core().isLeader()).isTrue();
    long third = group.node(1).term();
    assertThat(third).isGreaterThan(second);
    CoreNode three = group.node(3);
    Message.Append old =
        new Message.Append(third, base, 1, group.node(1).batches().subList(1, 2), base, 0);
    group.node(2).receive(1, old);
    three.receive(1, old);
    group.settle();
    assertThat(three.status().lastIndex()).isEqualTo(base + 1);
    assertThat(group.node(1).status().followers())
        .filteredOn(each -> each.match() == base + 1)
        .hasSize(2);
    assertThat(group.node(1).status().commitIndex()).isZero();
  }

  @Test
  void a_followers_commit_index_never_exceeds_its_log_or_decreases() {
    OneCore node = OneCore.of(1, 2, 3);

    node.append(2, 1, 0, 0, 9, OneCore.batch(1, 1, 2)).clearEffects();
    assertThat(node.status().commitIndex()).isEqualTo(2);
    node.append(2, 1, 2, 1, 1).clearEffects();
    assertThat(node.status().commitIndex()).isEqualTo(2);
    node.append(2, 1, 2, 1, 9, OneCore.batch(1, 3, 1)).persistAll();
    assertThat(node.takeEffects()).contains("apply 3");
  }

  @Test
  void a_follower_commits_only_up_to_the_last_entry_that_the_request_verifies() {
    OneCore node = OneCore.withLog(new HardState(1, 0), 1, 1, 1).clearEffects();

    // Entries 2 and 3 may come from another leader; this request verifies only entry 1.
    node.append(2, 2, 1, 1, 3);
    assertThat(node.status().commitIndex()).isEqualTo(1);
  }
}
