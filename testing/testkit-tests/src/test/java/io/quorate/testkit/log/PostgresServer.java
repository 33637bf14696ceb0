package io.quorate.testkit.log;

import static io.quorate.testsupport.Await.await;

import io.quorate.harness.Postgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/** Named connections to the PostgreSQL server that all tests of this JVM share. */
public final class PostgresServer {
  private static final AtomicInteger NAMES = new AtomicInteger();
  private static final ReentrantLock TERMINATING = new ReentrantLock();
  private static @Nullable Connection terminator;

  private PostgresServer() {}

  /** A name no other test of this JVM uses. */
  public static String uniqueName(String prefix) {
    return prefix + NAMES.incrementAndGet();
  }

  /** Connections that carry {@code applicationName}, so that they can be found on the server. */
  public static PGSimpleDataSource dataSource(String applicationName) {
    PGSimpleDataSource source = Postgres.shared().dataSource();
    source.setApplicationName(applicationName);
    return source;
  }

  /**
   * Terminates all sessions of an application and waits until they are gone. The administrative
   * connection is reused, because opening one is the most expensive step.
   */
  public static void terminate(String applicationName) throws SQLException {
    TERMINATING.lock();
    try {
      if (terminator == null) {
        terminator = dataSource("terminator").getConnection();
      }
      terminate(terminator, applicationName);
    } finally {
      TERMINATING.unlock();
    }
  }

  /** Like {@link #terminate(String)}, on the server of {@code administrator}. */
  public static void terminate(DataSource administrator, String applicationName)
      throws SQLException {
    try (Connection connection = administrator.getConnection()) {
      terminate(connection, applicationName);
    }
  }

  private static void terminate(Connection administrator, String applicationName) {
    String sql =
        "select count(pg_terminate_backend(pid)) from pg_stat_activity where application_name = '"
            + applicationName
            + "'";
    await().until(() -> JdbcDatabases.number(administrator, sql) == 0);
  }
}
