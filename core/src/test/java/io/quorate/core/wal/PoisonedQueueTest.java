package io.quorate.core.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/**
 * Tests the interval after a failed fsync in which {@link DurableGate} has already failed its
 * waiters, but {@link AppendQueue} has not been notified yet. The queue must already reject
 * appends.
 */
class PoisonedQueueTest {
  private static final String DIRECTORY = "a directory";

  private final DurableGate gate = new DurableGate(DIRECTORY, 0, new Completions(true));
  private final AppendQueue queue =
      new AppendQueue(
          WalConfig.defaults().segmentBytes(16 << 10),
          WalRuntime.inline(() -> 0, 1),
          DIRECTORY,
          gate,
          Segment.startingAt(0, 16 << 10, 1),
          0,
          true,
          () -> {});

  @Test
  void a_failed_log_is_no_longer_reported_as_full() {
    queue.spareRefused(new WalFullException(DIRECTORY, "drill", null));
    assertThat(queue.hasRoom()).isFalse();
    gate.fail(new IOException("drill"));
    assertThat(queue.hasRoom()).isTrue();
    queue.fail();
    assertThat(queue.hasRoom()).isTrue();
    assertThatThrownBy(this::append).isInstanceOf(WalPoisonedException.class);
  }

  private long append() {
    return queue.append(1, 0, 0, 0, ByteBuffer.allocate(10), false, Room.NORMAL);
  }

  @Test
  void appends_are_rejected_as_soon_as_a_waiter_can_see_the_failure() {
    long tail = append();
    gate.fail(new IOException("drill"));
    assertThatThrownBy(() -> gate.await(tail)).isInstanceOf(WalPoisonedException.class);
    assertThatThrownBy(this::append)
        .isInstanceOf(WalPoisonedException.class)
        .hasMessageContaining(DIRECTORY);
    assertThat(queue.tail()).isEqualTo(tail);
    queue.close();
    assertThatThrownBy(this::append).isInstanceOf(WalPoisonedException.class);
  }
}
