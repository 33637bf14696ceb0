package io.quorate.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests when proposals are held back for group commit. */
class ProposalBatcherTest {
  private static final long QUICK = ProposalBatcher.WAIT_MAX.toNanos() - 1;
  private static final int MANY = ProposalBatcher.PROPOSALS_MIN;
  private static final int BYTES = 400;

  private final ProposalBatcher batcher = new ProposalBatcher();

  @Test
  void proposals_wait_until_the_in_flight_batch_completes() {
    assertThat(batcher.holds(1, 0)).isFalse();
    long batch = batcher.begun(MANY, BYTES, 0);

    assertThat(batcher.holds(BYTES, QUICK)).isTrue();
    batcher.ended(batch, QUICK);
    assertThat(batcher.holds(1, QUICK)).isFalse();
  }

  @Test
  void proposals_larger_than_the_in_flight_batch_do_not_wait() {
    batcher.begun(MANY, BYTES, 0);

    assertThat(batcher.holds(BYTES + 1, 0)).isFalse();
  }

  @Test
  void proposals_do_not_wait_for_a_very_small_or_very_large_batch() {
    assertThat(batcher.begun(ProposalBatcher.PROPOSALS_MIN - 1, BYTES, 0)).isZero();
    assertThat(batcher.holds(1, 0)).isFalse();

    assertThat(batcher.begun(ProposalBatcher.PROPOSALS_MAX + 1, BYTES, 0)).isZero();
    assertThat(batcher.holds(1, 0)).isFalse();
  }

  @Test
  void proposals_do_not_wait_for_a_slow_batch_or_its_successor() {
    long slow = batcher.begun(MANY, BYTES, 0);
    assertThat(batcher.holds(1, QUICK + 1)).isFalse();

    batcher.ended(slow, QUICK + 1);
    long next = batcher.begun(MANY, BYTES, QUICK + 1);
    assertThat(batcher.holds(1, QUICK + 1)).isFalse();

    batcher.ended(next, QUICK + 2);
    batcher.begun(MANY, BYTES, QUICK + 2);
    assertThat(batcher.holds(1, QUICK + 2)).isTrue();
  }

  @Test
  void the_completion_of_an_earlier_batch_is_ignored() {
    long earlier = batcher.begun(MANY, BYTES, 0);
    long last = batcher.begun(MANY, BYTES, 0);

    batcher.ended(earlier, 0);
    assertThat(batcher.holds(1, 0)).isTrue();
    batcher.ended(last, 0);
    assertThat(batcher.holds(1, 0)).isFalse();
  }
}
