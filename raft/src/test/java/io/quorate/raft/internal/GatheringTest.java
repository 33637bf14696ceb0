package io.quorate.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When proposals wait for the batch before them. */
class GatheringTest {
  private static final long QUICK = ProposalBatcher.WAIT_MAX.toNanos() - 1;
  private static final int MANY = ProposalBatcher.PROPOSALS_MIN;
  private static final int BYTES = 400;

  private final ProposalBatcher gathering = new ProposalBatcher();

  @Test
  void proposals_wait_until_the_batch_under_way_has_ended() {
    assertThat(gathering.holds(1, 0)).isFalse();
    long batch = gathering.begun(MANY, BYTES, 0);

    assertThat(gathering.holds(BYTES, QUICK)).isTrue();
    gathering.ended(batch, QUICK);
    assertThat(gathering.holds(1, QUICK)).isFalse();
  }

  @Test
  void proposals_of_more_bytes_than_are_under_way_do_not_wait() {
    gathering.begun(MANY, BYTES, 0);

    assertThat(gathering.holds(BYTES + 1, 0)).isFalse();
  }

  @Test
  void nothing_waits_for_a_few_proposals_or_for_very_many() {
    assertThat(gathering.begun(ProposalBatcher.PROPOSALS_MIN - 1, BYTES, 0)).isZero();
    assertThat(gathering.holds(1, 0)).isFalse();

    assertThat(gathering.begun(ProposalBatcher.PROPOSALS_MAX + 1, BYTES, 0)).isZero();
    assertThat(gathering.holds(1, 0)).isFalse();
  }

  @Test
  void proposals_do_not_wait_for_a_batch_that_takes_long_nor_for_the_next_one() {
    long slow = gathering.begun(MANY, BYTES, 0);
    assertThat(gathering.holds(1, QUICK + 1)).isFalse();

    gathering.ended(slow, QUICK + 1);
    long next = gathering.begun(MANY, BYTES, QUICK + 1);
    assertThat(gathering.holds(1, QUICK + 1)).isFalse();

    gathering.ended(next, QUICK + 2);
    gathering.begun(MANY, BYTES, QUICK + 2);
    assertThat(gathering.holds(1, QUICK + 2)).isTrue();
  }

  @Test
  void the_end_of_an_earlier_batch_does_not_count_for_the_last() {
    long earlier = gathering.begun(MANY, BYTES, 0);
    long last = gathering.begun(MANY, BYTES, 0);

    gathering.ended(earlier, 0);
    assertThat(gathering.holds(1, 0)).isTrue();
    gathering.ended(last, 0);
    assertThat(gathering.holds(1, 0)).isFalse();
  }
}
