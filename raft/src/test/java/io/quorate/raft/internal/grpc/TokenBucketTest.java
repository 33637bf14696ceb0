package io.quorate.raft.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TokenBucketTest {
  private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 5);
  private final TokenBucket bucket = new TokenBucket(1_000, now::get);

  @Test
  void the_delay_is_proportional_to_the_bytes_taken() {
    assertThat(bucket.take(1)).isEqualTo(1_000_000);
    assertThat(bucket.take(2)).isEqualTo(3_000_000);
    now.addAndGet(3_000_000);
    assertThat(bucket.take(0)).isZero();
    assertThat(bucket.take(10)).isEqualTo(10_000_000);
  }

  @Test
  void an_idle_period_does_not_allow_a_burst() {
    now.addAndGet(1_000_000_000);
    assertThat(bucket.take(5)).isEqualTo(5_000_000);
  }
}
