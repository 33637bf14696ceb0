package io.quorate.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

/** Tests the heartbeat rounds that the leader's lease retains. */
final class LeaseTest {
  /** The leader of a single-node group confirms no round until a read arrives. */
  @Test
  void unconfirmed_rounds_are_kept_only_while_they_can_extend_the_lease() {
    CoreConfig config = OneCore.plain(1).leases(CoreConfig.Leases.ON).build();
    CoreState state =
        new CoreState(
            config, Restored.beginning(SnapshotMark.beginning(Membership.of(1))), () -> 0, 0);
    Lease lease = new Lease(state);
    for (int round = 1; round <= 1_000; round++) {
      state.now += OneCore.HEARTBEAT.toNanos();
      lease.sent(round);
    }

    assertThat(lease)
        .extracting("sent", InstanceOfAssertFactories.COLLECTION)
        .hasSizeLessThanOrEqualTo(10);
    lease.confirmed(990);
    assertThat(lease.isHeld()).isFalse();
    lease.confirmed(995);
    assertThat(lease.isHeld()).isTrue();
  }
}
