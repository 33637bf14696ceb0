package io.quorate.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.membership.Membership;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests leadership and proposals when disks are full. */
class FullDiskTest {
  private static final int FULL = CoreState.NO_ROOM;

  /**
   * Runs two seconds of heartbeats to which nodes 2 and 3 respond with the given priorities;
   * returns the {@code TimeoutNow} messages sent.
   */
  private static List<String> transfersSent(OneCore leader, int second, int third) {
    for (int round = 2; round < 22; round++) {
      leader
          .tick(OneCore.HEARTBEAT)
          .receive(2, new Message.HeartbeatAck(1, round, second))
          .receive(3, new Message.HeartbeatAck(1, round, third));
    }
    return leader.takeEffects().stream().filter(line -> line.contains("TimeoutNow")).toList();
  }

  private static OneCore full() {
    OneCore leader = OneCore.with(Membership.of(1, 2, 3), config -> config.priority(9)).ready();
    leader.core.room(false);
    return leader;
  }

  @Test
  void a_leader_with_a_full_disk_transfers_leadership_despite_its_priority() {
    assertThat(transfersSent(full(), 0, 1)).containsExactly("to 3: TimeoutNow[term=1]");
  }

  @Test
  void a_leader_with_a_full_disk_stays_if_the_others_could_not_commit() {
    assertThat(transfersSent(full(), FULL, FULL)).isEmpty();
    assertThat(transfersSent(full(), 0, FULL)).isEmpty();
  }

  @Test
  void a_follower_with_a_full_disk_reports_the_lowest_priority() {
    OneCore node = OneCore.with(Membership.of(1, 2, 3), config -> config.priority(9));
    node.core.room(false);
    assertThat(node.receive(2, new Message.Heartbeat(1, 1, 0)).persistAll().takeEffects())
        .contains("to 2: " + new Message.HeartbeatAck(1, 1, FULL));
    node.core.room(true);
    assertThat(node.receive(2, new Message.Heartbeat(1, 2, 0)).takeEffects())
        .contains("to 2: " + new Message.HeartbeatAck(1, 2, 9));
  }

  @Test
  void commands_are_refused_while_a_majority_is_full() {
    OneCore leader = OneCore.of(1, 2, 3).ready();
    assertThat(transfersSent(leader, FULL, FULL)).isEmpty();
    assertThat(leader.propose(1).takeEffects()).containsExactly("refused NO_ROOM");
    assertThat(transfersSent(leader, FULL, 0)).isEmpty();
    assertThat(leader.propose(1).takeEffects()).containsExactly("#3 append 1/2");
  }
}
