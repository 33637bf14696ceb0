package io.quorate.testkit.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the log's clock does not drift away from the database's. */
@Tag("integration")
final class JdbcLogDriftTest {
  private static final Duration LEASE = Duration.ofHours(1);

  /** The maximum distance between the current time and the clock's stored upper bound. */
  private static final Duration CEILING = Duration.ofSeconds(2);

  @ParameterizedTest
  @EnumSource
  void repeated_takeovers_do_not_accumulate_drift(JdbcDatabases database) throws Exception {
    List<JdbcTransactionLog> logs = new ArrayList<>();
    try (JdbcHome home = database.home()) {
      for (int i = 0; i < 8; i++) {
        logs.add(home.open());
        assertThat(logs.getLast().now()).isBefore(Instant.now().plus(CEILING));
        logs.getLast().acquire("same-owner", LEASE);
        assertThat(logs.getLast().now()).isBefore(Instant.now().plus(CEILING));
      }
      logs.forEach(JdbcTransactionLog::close);
    }
  }

  @ParameterizedTest
  @EnumSource
  void after_a_clean_handover_the_clock_matches_the_database(JdbcDatabases database)
      throws Exception {
    try (JdbcHome home = database.home()) {
      Instant last;
      try (JdbcTransactionLog log = home.open()) {
        log.acquire("first", LEASE);
        last = log.now();
      }

      try (JdbcTransactionLog log = home.open()) {
        log.acquire("second", LEASE);
        assertThat(log.now()).isBetween(last, Instant.now().plusMillis(1));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {-20, 20})
  void an_offset_is_corrected_gradually_without_going_backwards(int seconds) throws Exception {
    try (JdbcHome home = JdbcDatabases.POSTGRESQL.home().withRealTime();
        JdbcTransactionLog log = home.open()) {
      Epoch epoch = log.acquire("first", LEASE);
      home.jumpWallClock(Duration.ofSeconds(seconds));
      Duration step = Duration.ofSeconds(4);
      Duration shift = Duration.ofSeconds(seconds);

      for (int renewal = 0; renewal < 60; renewal++) {
        Instant before = log.now();
        home.advance(step);
        shift = shift.plus(step);
        log.renew(epoch);
        assertThat(log.now()).isAfterOrEqualTo(before);
      }

      Instant earliest = Instant.now().plus(shift).minusSeconds(10);
      assertThat(log.now()).isBetween(earliest, Instant.now().plus(shift).plusSeconds(1));
    }
  }

  @Test
  void standbys_do_not_advance_a_clock_that_is_already_ahead() throws Exception {
    try (JdbcHome home = JdbcDatabases.POSTGRESQL.home();
        JdbcTransactionLog holder = home.open()) {
      holder.acquire("first", LEASE);
      home.jumpWallClock(Duration.ofHours(-1));

      for (int i = 0; i < 6; i++) {
        try (JdbcTransactionLog standby = home.open()) {
          assertThat(standby.now()).isBefore(Instant.now().plus(CEILING));
        }
      }
    }
  }
}
