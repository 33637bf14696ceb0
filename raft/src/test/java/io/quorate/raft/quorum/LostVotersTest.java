package io.quorate.raft.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.quorum.Ballots.Ballot;
import org.junit.jupiter.api.Test;

/** Tests the reduced quorums that exclude voters that have lost their data. */
class LostVotersTest {
  private static NodeIds ids(int bits) {
    NodeIds ids = NodeIds.none();
    for (int id = 1; id <= 6; id++) {
      if ((bits >> id & 1) != 0) {
        ids = ids.with(id);
      }
    }
    return ids;
  }

  private static boolean wins(JointQuorum quorum, NodeIds yes) {
    return quorum.vote(id -> yes.contains(id) ? Ballot.YES : Ballot.NO) == VoteResult.WON;
  }

  @Test
  void a_reduced_quorum_intersects_every_regular_quorum_in_an_intact_voter() {
    int fewer = 0;
    for (int voters = 2; voters < 1 << 7; voters += 2) {
      JointQuorum all = JointQuorum.of(ids(voters));
      for (int lost = 0; lost < 1 << 7; lost += 2) {
        JointQuorum left = all.without(ids(lost & voters));
        for (int now = 0; now < 1 << 7; now += 2) {
          if ((now & ~voters) != 0 || (now & lost) != 0 || !wins(left, ids(now))) {
            continue;
          }
          fewer += wins(all, ids(now)) ? 0 : 1;
          for (int before = 0; before < 1 << 7; before += 2) {
            if ((before & ~voters) == 0 && (before & now & ~lost) == 0) {
              assertThat(wins(all, ids(before)))
                  .as("%s, lost %s: %s, then %s", all, ids(lost), ids(before), ids(now))
                  .isFalse();
            }
          }
        }
      }
    }
    assertThat(fewer).as("cases that need the reduced quorum").isPositive();
  }

  @Test
  void half_of_the_voters_suffice_in_joint_consensus_if_the_other_half_lost_data() {
    JointQuorum joint =
        new JointQuorum(new Majority(NodeIds.of(1, 3, 4, 5)), new Majority(NodeIds.of(3, 4, 5)));
    assertThat(wins(joint, NodeIds.of(3, 5))).isFalse();
    assertThat(wins(joint.without(NodeIds.of(1, 4)), NodeIds.of(3, 5))).isTrue();
    assertThat(wins(joint.without(NodeIds.of(1)), NodeIds.of(3, 5))).isFalse();
    assertThat(wins(JointQuorum.of(NodeIds.of(7, 8)).without(NodeIds.of(7, 8)), NodeIds.none()))
        .as("all have lost their data")
        .isFalse();
  }
}
