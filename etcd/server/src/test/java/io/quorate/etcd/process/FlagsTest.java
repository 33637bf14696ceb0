package io.quorate.etcd.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.etcd.internal.store.KeySpace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FlagsTest {
  private static Flags flags(String... arguments) {
    return Flags.read(List.of(arguments), Map.of());
  }

  @Test
  void flags_override_environment_variables_which_override_defaults() {
    Map<String, String> environment = Map.of("ETCD_NAME", "one", "ETCD_DATA_DIR", "there");
    Flags flags = Flags.read(List.of("-name", "two", "--client-cert-auth"), environment);
    assertThat(flags.get(Flags.NAME)).isEqualTo("two");
    assertThat(flags.get(Flags.DATA_DIR)).isEqualTo("there");
    assertThat(flags.get(Flags.CLUSTER_TOKEN)).isEqualTo("etcd-cluster");
    assertThat(flags.isOn(Flags.CLIENT_CERT_AUTH)).isTrue();
    assertThat(flags("--client-cert-auth=false").isOn(Flags.CLIENT_CERT_AUTH)).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --nam x | --nam: unknown option
          extra | extra: unexpected argument
          --name | --name: missing (expected: a value)
          --initial-cluster one | --initial-cluster: 'one' (expected: name=URL, separated by commas)
          --initial-cluster one=http://a:1 | --initial-cluster: 'one=http://a:1' (expected: a member with the name 'default')
          --initial-cluster default=http://a:1 | --initial-advertise-peer-urls: 'http://localhost:2380' (expected: [http://a:1], the URLs of 'default' in --initial-cluster)
          --initial-advertise-peer-urls localhost | --initial-cluster: '' (expected: URLs like http://127.0.0.1:2379, separated by commas)
          --listen-client-urls http://a:1,https://a:2 | --listen-client-urls: 'http://a:1,https://a:2' (expected: all http, or all https)
          --listen-client-urls http://a | --listen-client-urls: 'http://a' (expected: URLs like http://127.0.0.1:2379, separated by commas)
          --election-timeout 400 | --election-timeout: '400' (expected: at least 5 times the heartbeat interval)
          --quota-backend-bytes -1 | --quota-backend-bytes: '-1' (expected: a number from 0 on)
          --auto-compaction-mode daily | --auto-compaction-mode: 'daily' (expected: periodic or revision)
          --auto-compaction-retention soon | --auto-compaction-retention: 'soon' (expected: hours, or a duration like 1h30m)
          --listen-client-urls https://a:1 | --cert-file: '' (expected: a PEM file)
          --max-request-bytes 10485761 | --max-request-bytes: '10485761' (expected: a number from 1 to 10485760)
          --max-txn-ops 0 | --max-txn-ops: '0' (expected: a number from 1 on)
          --experimental-watch-progress-notify-interval 5 | --experimental-watch-progress-notify-interval: '5' (expected: a duration like 5s)
          --wal-dir x | --wal-dir: unknown option
          --initial-cluster-state old | --initial-cluster-state: 'old' (expected: new or existing)
          """)
  void an_invalid_flag_is_reported_with_its_name_and_value(String arguments, String message) {
    assertThatThrownBy(() -> EtcdProcess.start(flags(arguments.split(" "))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(message);
  }

  @Test
  void the_logging_flags_configure_the_provider() {
    assertThat(LogFlags.properties(flags())).isEmpty();
    assertThat(LogFlags.properties(flags("--log-level=fatal", "--log-outputs=stdout")))
        .containsEntry("org.slf4j.simpleLogger.defaultLogLevel", "error")
        .containsEntry("org.slf4j.simpleLogger.logFile", "System.out");
    assertThatThrownBy(() -> LogFlags.properties(flags("--log-level=loud")))
        .hasMessageStartingWith("--log-level: 'loud' (expected: debug, info");
  }

  @Test
  void the_etcd_version_environment_variable_is_ignored() {
    assertThat(Flags.read(List.of(), Map.of("ETCD_VERSION", "3.5")).isOn(Flags.VERSION)).isFalse();
  }

  /** These ids are those of an etcd 3.4.23 with this URL. */
  @Test
  void members_and_clusters_have_the_ids_that_etcd_gives_them() {
    String url = "http://127.0.0.1:23992";
    Cluster cluster = Cluster.of(flags("--initial-advertise-peer-urls", url));
    assertThat(Long.toUnsignedString(cluster.self())).isEqualTo("11046527456118344142");
    assertThat(Long.toUnsignedString(cluster.id())).isEqualTo("14655024145418835072");
  }

  @Test
  void periodic_compaction_retains_the_configured_duration() {
    long start = Long.MAX_VALUE - 5;
    AutoCompaction compaction =
        AutoCompaction.of(flags("--auto-compaction-retention", "1h30m"), start);
    long compacted = 0;
    for (int minute = 0; minute <= 240; minute++) {
      long due = compaction.due(start + Duration.ofMinutes(minute).toNanos(), 1_000 + minute);
      if (due != 0) {
        assertThat(due).isBetween(1_000L + minute - 97, 1_000L + minute - 90);
        compacted = due;
      }
    }
    assertThat(compacted).isGreaterThan(1_080);
  }

  @Test
  void without_a_retention_nothing_is_compacted_not_even_to_revision_zero() {
    assertThat(
            AutoCompaction.of(flags(), 0)
                .next(Duration.ofDays(1).toNanos(), new KeySpace().latest()))
        .isEmpty();
  }

  @Test
  void revision_compaction_retains_the_configured_number_of_revisions() {
    AutoCompaction compaction =
        AutoCompaction.of(
            flags("--auto-compaction-mode=revision", "--auto-compaction-retention=100"), 0);
    assertThat(compaction.due(Duration.ofMinutes(4).toNanos(), 1_000)).isZero();
    assertThat(compaction.due(Duration.ofMinutes(5).toNanos(), 1_000)).isEqualTo(900);
    assertThat(compaction.due(Duration.ofMinutes(6).toNanos(), 1_100)).isZero();
  }
}
