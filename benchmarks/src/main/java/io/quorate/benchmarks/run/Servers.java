package io.quorate.benchmarks.run;

import io.quorate.benchmarks.kit.Database;
import io.quorate.harness.MySql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The database servers of one group of subjects, started on demand. */
final class Servers implements AutoCloseable {
  /** Begins the description of the relays, which are all alike. */
  private static final String RELAY = "relay RTT ";

  private final Cleanup cleanup = new Cleanup();
  private final Map<String, DatabaseServer> running = new HashMap<>();
  private final Path work;
  private final Set<String> descriptions;

  /** Adds the version and settings of each server that it starts to {@code descriptions}. */
  Servers(Path work, Set<String> descriptions) {
    this.work = work;
    this.descriptions = descriptions;
  }

  /**
   * Returns the server of each of a subject's databases. Subjects with one database share a server.
   * Each of two databases gets its own, because in one write-ahead log, the second fsync would wait
   * for the first, and because the names of prepared transactions could collide.
   */
  List<DatabaseServer> of(SubjectSpec subject)
      throws IOException, InterruptedException, SQLException {
    List<DatabaseServer> servers = new ArrayList<>();
    for (int i = 0; i < subject.databases(); i++) {
      String key = subject.databases() > 1 ? subject.name() + i : subject.site().name();
      if (!running.containsKey(key)) {
        running.put(key, start(subject.site(), work.resolve("server-" + running.size())));
      }
      servers.add(running.get(key));
    }
    return servers;
  }

  private DatabaseServer start(SubjectSpec.Site site, Path directory)
      throws IOException, InterruptedException, SQLException {
    if (site == SubjectSpec.Site.MYSQL) {
      MySqlDatabases mysql =
          new MySqlDatabases(cleanup.add(MySql.start(MySql.Product.MYSQL, directory)));
      descriptions.add(mysql.describe());
      return mysql;
    }
    PostgresServer postgres = cleanup.add(PostgresServer.start(directory));
    postgres.stopMaintenance();
    descriptions.add(postgres.describe());
    if (site == SubjectSpec.Site.SLOW_COMMITS) {
      postgres.delayCommits(Duration.ofMillis(2));
    }
    if (site != SubjectSpec.Site.DISTANT) {
      return postgres;
    }
    DelayRelay relay = cleanup.add(new DelayRelay(postgres.port(), Duration.ofMillis(1)));
    DatabaseServer distant = new ProxiedPostgres(postgres, relay.port());
    if (descriptions.stream().noneMatch(each -> each.startsWith(RELAY))) {
      descriptions.add(RELAY + medianRoundTripMicros(distant.create("probe")) + " us");
    }
    return distant;
  }

  /** Measures the actual round-trip time, including the overhead of timers and context switches. */
  private static long medianRoundTripMicros(Database database) throws SQLException {
    long[] nanos = new long[500];
    try (Connection connection = DriverManager.getConnection(database.url(), database.user(), "")) {
      for (int i = 0; i < nanos.length; i++) {
        long begin = System.nanoTime();
        if (!connection.isValid(0)) {
          throw new SQLException("relay: connection lost (expected: a response)");
        }
        nanos[i] = System.nanoTime() - begin;
      }
    }
    Arrays.sort(nanos);
    return nanos[nanos.length / 2] / 1_000;
  }

  @Override
  public void close() throws IOException {
    cleanup.close();
  }
}
