package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the options of {@link RegistryConfig}. */
class RegistryConfigTest {

  @Test
  @SuppressWarnings("deprecation")
  void deprecated_options_are_aliases_of_their_replacements() {
    RegistryConfig config = RegistryConfig.defaults().watchTimeout(Duration.ofSeconds(1));
    RegistryConfig tuned =
        config.reregisterJitter(Duration.ZERO).selfPreservation(Duration.ofHours(1));
    assertThat(
            RegistryConfig.defaults()
                .silence(tuned.silence())
                .spread(tuned.spread())
                .hold(tuned.hold()))
        .isEqualTo(tuned);
  }
}
