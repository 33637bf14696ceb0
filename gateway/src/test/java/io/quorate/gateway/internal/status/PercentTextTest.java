package io.quorate.gateway.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PercentTextTest {
  @Test
  void path_cannot_look_like_another_field_of_the_log() {
    assertThat(PercentText.ofBytes("/a%2Fb status=200\n")).isEqualTo("/a%2Fb%20status=200%0A");
  }
}
