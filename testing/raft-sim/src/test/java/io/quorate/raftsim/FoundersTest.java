package io.quorate.raftsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.Role;
import io.quorate.raft.internal.IdentityStamp;
import io.quorate.raft.membership.Membership;
import io.quorate.raftsim.internal.node.SimNode;
import io.quorate.raftsim.internal.world.World;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FoundersTest {
  @ParameterizedTest(name = "it restarts: {0}")
  @ValueSource(booleans = {false, true})
  void a_founder_that_got_only_a_heartbeat_founds_its_own_group(boolean restarts) {
    World world = new World(1, null);
    var group = new ScriptedGroup(world, world.stream("group"), Membership.of(1, 2, 3));
    group.nodes.forEach(SimNode::crash);
    SimNode lone = group.node(3);
    lone.storage().reinstall(Membership.of(3));
    lone.start();
    long leaders = IdentityStamp.create(0x5eed00);

    lone.deliver(2, new Message.Heartbeat(1, 1, 0), leaders);
    world.runUntil(world.nowNanos() + ScriptedGroup.ELECTION_NANOS / 2);
    if (restarts) {
      lone.crash();
      lone.start();
    }
    group.advance(10);

    assertThat(ScriptedGroup.identity(lone))
        .isNotEmpty()
        .isNotEqualTo(IdentityStamp.text(IdentityStamp.finalized(leaders)));
  }

  @Test
  void a_founder_discards_its_own_members_before_it_takes_a_final_identity() {
    World world = new World(1, null);
    var group = new ScriptedGroup(world, world.stream("group"), Membership.of(1, 2, 3));
    group.nodes.forEach(SimNode::crash);
    for (long id = 2; id <= 3; id++) {
      group.node(id).storage().reinstall(Membership.of(2, 3));
      group.node(id).start();
    }
    while (!group.leader().isUp() || group.leader().status().role() != Role.LEADER) {
      world.runUntil(world.nowNanos() + 1_000);
    }
    SimNode late = group.leader();
    group.node(5 - late.id()).crash();
    assertThat(late.status().lastIndex()).isOne();
    long established = IdentityStamp.finalized(IdentityStamp.create(0x5eed00));

    for (int round = 1; round <= 3; round++) {
      late.deliver(1, new Message.Heartbeat(2, round, 0), established);
      world.runUntil(world.nowNanos() + ScriptedGroup.ELECTION_NANOS / 4);
    }

    assertThat(ScriptedGroup.identity(late)).isEqualTo(IdentityStamp.text(established));
    assertThat(late.status().lastIndex()).isZero();
  }
}
