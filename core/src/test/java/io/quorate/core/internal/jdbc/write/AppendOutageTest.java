package io.quorate.core.internal.jdbc.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AppendOutageTest {
  private static final SQLException FULL = new SQLException("disk full", "53100");

  private long seconds;
  private final AppendOutage outage = new AppendOutage(() -> TimeUnit.SECONDS.toNanos(seconds));

  private void failAt(SQLException failure, long... times) {
    for (long time : times) {
      seconds = time;
      outage.onFailure(failure);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "42501, 0, true",
    "53100, 0, true",
    "42000, 1142, true",
    "HY000, 1114, true",
    "08006, 0, false"
  })
  void it_begins_after_five_seconds_of_refusals(String state, int code, boolean isRefusal) {
    var failure = new SQLException("batch failed", new SQLException("cause", state, code));

    failAt(failure, 0, 4);
    assertThat(outage.cause()).isEmpty();
    failAt(failure, 5);
    assertThat(outage.cause().isPresent()).isEqualTo(isRefusal);
  }

  @Test
  void it_ends_with_a_written_record() {
    failAt(FULL, 0, 5);
    outage.onWritten();
    failAt(FULL, 6);

    assertThat(outage.cause()).isEmpty();
  }

  @Test
  void it_ends_twenty_seconds_after_the_last_refusal() {
    failAt(FULL, 0, 5);

    seconds = 24;
    assertThat(outage.cause()).contains(FULL);
    seconds = 25;
    assertThat(outage.cause()).isEmpty();
    failAt(FULL, 25);
    assertThat(outage.cause()).isEmpty();
  }
}
