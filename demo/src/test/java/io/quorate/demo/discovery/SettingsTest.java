package io.quorate.demo.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.etcd.EtcdFake;
import io.quorate.registry.ConfigView;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(300)
@Tag("repeat")
final class SettingsTest {
  /** The default timeout of 3 s is too short for the first call of a JVM on a busy machine. */
  private static final RegistryConfig LONG_TIMEOUT =
      RegistryConfig.defaults().timeout(Duration.ofMinutes(1));

  @Test
  void missing_keys_use_their_defaults() {
    assertThat(Settings.read(Map.of())).isEqualTo(Settings.DEFAULTS);
    assertThat(Settings.read(Map.of("answer-limit-ms", "1500")))
        .isEqualTo(
            new Settings(12, Duration.ofMillis(1_500), Duration.ofSeconds(5), Duration.ZERO));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          database-connections | 0    | database-connections: 0 (expected: a whole number, 1..30)
          database-connections | 31   | database-connections: 31 (expected: a whole number, 1..30)
          answer-limit-ms      | 2s   | answer-limit-ms: 2s (expected: a whole number, 1..60000)
          connections          | 5    | connections: unknown (expected: one of [database-connections,
          """)
  void an_invalid_entry_is_reported_with_the_expected_values(
      String entry, String value, String message) {
    assertThatThrownBy(() -> Settings.read(Map.of(entry, value))).hasMessageStartingWith(message);
  }

  @Test
  void the_last_valid_value_stays_in_use() {
    try (EtcdFake etcd = EtcdFake.start();
        Registry registry = Registry.connect(EtcdAddress.of(etcd.channel()), LONG_TIMEOUT);
        ConfigView<Settings> view = Settings.follow(registry)) {
      assertThat(Settings.current(view)).isEqualTo(Settings.DEFAULTS);
      CompletableFuture<Settings> changed = new CompletableFuture<>();
      CompletableFuture<Settings> rejected = new CompletableFuture<>();
      var unused =
          view.onChange(now -> {
            if (now.rejected().isPresent()) {
              rejected.complete(Settings.current(view));
            } else if (Settings.current(view).connections() == 16) {
              changed.complete(Settings.current(view));
            }
          });
      view.first().join();
      Settings.change(registry, Settings.CONNECTIONS, 16);
      // Wait for the first change, because changes that arrive together are coalesced.
      changed.join();
      Settings.change(registry, Settings.CONNECTIONS, 1_000);
      assertThat(rejected.join().connections()).isEqualTo(16);
    }
  }
}
