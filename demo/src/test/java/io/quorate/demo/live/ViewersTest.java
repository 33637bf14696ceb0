package io.quorate.demo.live;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests for which browser tabs the demo delays its exit. */
final class ViewersTest {
  private long nanos;
  private final Viewers viewers = new Viewers(() -> nanos);

  @Test
  void every_open_tab_waits_until_it_has_the_last_state() {
    assertThat(viewers.isAnyWaiting()).isFalse();
    viewers.served("first", false);
    viewers.served("second", false);
    viewers.served("first", true);
    assertThat(viewers.isAnyWaiting()).isTrue();
    viewers.served("second", true);
    assertThat(viewers.isAnyWaiting()).isFalse();
  }

  @Test
  void a_tab_that_has_stopped_polling_counts_as_closed() {
    viewers.served("tab", false);
    nanos += Viewers.TIMEOUT.toNanos() - 1;
    assertThat(viewers.isAnyWaiting()).isTrue();
    nanos++;
    assertThat(viewers.isAnyWaiting()).isFalse();
  }
}
