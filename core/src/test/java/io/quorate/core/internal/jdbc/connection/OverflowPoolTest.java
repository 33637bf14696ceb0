package io.quorate.core.internal.jdbc.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

/** Checks when the log warns of an exhausted HikariCP pool. */
@Tag("repeat")
final class OverflowPoolTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Queue<SubstituteLoggingEvent> events = new ConcurrentLinkedQueue<>();
  private final HikariDataSource application = new HikariDataSource();
  private final List<Connection> leaked = new ArrayList<>();
  private PoolWait pool;

  @BeforeEach
  void open() {
    application.setDataSource(stub(DataSource.class));
    application.setMaximumPoolSize(2);
    var config =
        JdbcLogConfig.builder(application)
            .ticker(nanos::get)
            .unavailableAfter(Duration.ofMinutes(1))
            .build();
    var logger = new EventRecordingLogger(new SubstituteLogger("test", events, false), events);
    pool = new PoolWait(config, logger);
  }

  @AfterEach
  void close() {
    pool.close();
    application.close();
  }

  @Test
  void the_warning_repeats_once_a_minute_while_the_overflow_stays_in_use() throws Exception {
    exhaust();
    Connection writer = pool.connection();

    assertThat(warningsAfterBorrowingAt(0)).isEqualTo(1);
    assertThat(warningsAfterBorrowingAt(59)).isEqualTo(1);
    assertThat(warningsAfterBorrowingAt(60)).isEqualTo(2);
    assertThat(warningsAfterBorrowingAt(119)).isEqualTo(2);
    assertThat(warningsAfterBorrowingAt(120)).isEqualTo(3);
    writer.close();
  }

  @Test
  void the_warning_stops_when_the_pool_recovers_and_returns_with_the_next_leak() throws Exception {
    exhaust();
    assertThat(warningsAfterBorrowingAt(0)).isEqualTo(1);

    for (Connection connection : leaked) {
      connection.close();
    }
    assertThat(warningsAfterBorrowingAt(600)).isEqualTo(1);

    exhaust();
    assertThat(warningsAfterBorrowingAt(601)).isEqualTo(2);
    assertThat(warningsAfterBorrowingAt(602)).isEqualTo(2);
  }

  private void exhaust() throws SQLException {
    for (int i = 0; i < application.getMaximumPoolSize(); i++) {
      leaked.add(application.getConnection());
    }
  }

  private long warningsAfterBorrowingAt(int second) throws SQLException {
    nanos.set(Duration.ofSeconds(second).toNanos());
    pool.connection().close();
    return events.stream().filter(event -> event.getMessage().startsWith("pool exhausted")).count();
  }

  /** Stands in for a JDBC driver, which this module's tests do not have. */
  private static <T> T stub(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            OverflowPoolTest.class.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                switch (method.getReturnType().getSimpleName()) {
                  case "Connection" -> stub(Connection.class);
                  case "boolean" -> method.getName().equals("isValid");
                  case "int" -> 0;
                  default -> null;
                }));
  }
}
