package io.quorate.raft.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/**
 * Tests the eviction policy of the batch cache. A batch is settled once it is applied and every
 * responsive node has it.
 */
class LogPositionsTest {
  private static final int BATCHES = 32;
  private static final EntryBatch BATCH = batch(1);
  private static final int CACHE_BYTES_MAX = 16 * BATCH.sizeBytes();

  private final LogPositions positions = new LogPositions(0, 0, CACHE_BYTES_MAX);

  private static EntryBatch batch(long index) {
    return new EntryBatch(1, index, new Payload.Commands(1, ByteBuffer.allocate(1000)));
  }

  /** Appends batches of one entry each, at the position of their index. */
  private void append(int count, long durablePosition) {
    for (int i = 0; i < count; i++) {
      long index = positions.lastIndex() + 1;
      positions.append(batch(index), index, durablePosition);
    }
  }

  private long cached() {
    return positions.cachedBytes() / BATCH.sizeBytes();
  }

  @Test
  void batches_that_a_follower_may_still_need_can_fill_the_cache() {
    append(BATCHES, Long.MAX_VALUE);
    assertThat(cached()).isEqualTo(16);
  }

  @Test
  void settled_batches_use_at_most_a_sixteenth_of_the_cache() {
    append(BATCHES, Long.MAX_VALUE);
    positions.settled(BATCHES - 4, Long.MAX_VALUE);
    assertThat(cached()).as("batches that a follower may still need").isEqualTo(4);
    positions.settled(BATCHES, Long.MAX_VALUE);
    assertThat(cached()).isEqualTo(1);
    append(2, Long.MAX_VALUE);
    assertThat(cached()).as("the settled batch was evicted").isEqualTo(2);
  }

  @Test
  void batches_are_not_evicted_before_they_are_durable() {
    append(BATCHES, 1);
    positions.settled(BATCHES, 1);
    assertThat(cached()).isEqualTo(BATCHES);
    positions.settled(BATCHES + 1, BATCHES - 1);
    assertThat(cached()).isEqualTo(2);
  }

  @Test
  void truncated_and_replaced_batches_are_evicted() {
    append(8, Long.MAX_VALUE);
    positions.settled(2, Long.MAX_VALUE);
    positions.truncateFrom(5);
    assertThat(cached()).isEqualTo(2);
    positions.resetTo(100, 2);
    assertThat(cached()).isZero();
    append(1, Long.MAX_VALUE);
    assertThat(cached()).isEqualTo(1);
  }
}
