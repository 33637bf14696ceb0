package io.quorate.benchmarks.run;

import io.quorate.benchmarks.kit.Database;
import io.quorate.harness.Ports;
import io.quorate.harness.Postgres;
import io.quorate.harness.WorkDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * One PostgreSQL server, on the measured file system, that fsyncs every commit. Stops when it is
 * closed or the JVM shuts down.
 */
public final class PostgresServer implements DatabaseServer, AutoCloseable {
  /** The settings that must be on, because the benchmarks compare durable commits. */
  private static final List<String> DURABLE =
      List.of("fsync", "synchronous_commit", "full_page_writes");

  private static final Map<String, String> SETTINGS =
      Map.of(
          "max_connections", "600",
          "max_wal_size", "4GB",
          "max_prepared_transactions", "300");

  private static final List<String> REPORTED =
      List.of("fsync", "synchronous_commit", "wal_sync_method");

  private static final Duration DISCONNECT_TIMEOUT = Duration.ofSeconds(10);

  private final Postgres server;
  private final Path directory;
  private final long pid;

  private PostgresServer(Postgres server, Path directory) throws IOException {
    this.server = server;
    this.directory = directory;
    this.pid = server.pid();
  }

  /**
   * Starts a server.
   *
   * @param directory the data directory, which is emptied first
   * @throws IllegalStateException if a setting that durable commits require is not on
   */
  public static PostgresServer start(Path directory) throws IOException, SQLException {
    Postgres started = Postgres.start(WorkDirectory.emptied(directory), Ports.reserve(), SETTINGS);
    try {
      PostgresServer server = new PostgresServer(started, directory);
      for (String setting : DURABLE) {
        String actual = server.queryValue("show " + setting);
        if (!actual.equals("on")) {
          throw new IllegalStateException("%s: %s (expected: on)".formatted(setting, actual));
        }
      }
      return server;
    } catch (IOException | SQLException | RuntimeException failed) {
      started.close();
      throw failed;
    }
  }

  /** Returns the version and the durability settings in one line. */
  public String describe() throws SQLException {
    List<String> facts =
        new ArrayList<>(List.of("PostgreSQL " + queryValue("show server_version")));
    for (String setting : REPORTED) {
      facts.add(setting + "=" + queryValue("show " + setting));
    }
    return String.join(", ", facts);
  }

  /**
   * Disables autovacuum and timed checkpoints, which would run while another subject is being
   * measured. Analyzing a table that is still small would also leave one subject with query plans
   * that use sequential scans.
   */
  public void stopMaintenance() throws SQLException {
    server.execute("alter system set checkpoint_timeout = '1d'");
    server.execute("alter system set autovacuum = off");
    server.execute("select pg_reload_conf()");
  }

  /** Makes the server wait before each fsync of its write-ahead log. */
  void delayCommits(Duration delay) throws SQLException {
    server.execute("alter system set commit_delay = " + delay.toNanos() / 1_000);
    server.execute("alter system set commit_siblings = 0");
    server.execute("select pg_reload_conf()");
  }

  /** Returns the server's port on loopback. */
  public int port() {
    return server.port();
  }

  /** Terminates the backend of a connection, and waits until it has exited. */
  public void terminate(int clientPort) throws SQLException {
    String ended =
        queryValue(
            String.format(
                Locale.ROOT,
                "select count(*) from pg_stat_activity where client_port = %d and"
                    + " pg_terminate_backend(pid, %d)",
                clientPort,
                DISCONNECT_TIMEOUT.toMillis()));
    if (!ended.equals("1")) {
      throw new IllegalStateException(
          "backends terminated: "
              + ended
              + " (expected: the one that serves port "
              + clientPort
              + ")");
    }
  }

  @Override
  public Database create(String name) throws SQLException {
    server.execute("create database " + name);
    return new Database(server.url(name), Postgres.USER, pid);
  }

  /** Drops a database, closing its connections and rolling back its prepared transactions. */
  @Override
  public void drop(String name) throws SQLException {
    rollBackPrepared(name);
    server.execute("drop database " + name + " with (force)");
  }

  /** Rolls back all prepared transactions of a database. */
  public void rollBackPrepared(String name) throws SQLException {
    try (Connection connection = server.dataSource(name).getConnection();
        Statement statement = connection.createStatement()) {
      List<String> prepared = new ArrayList<>();
      try (ResultSet row =
          statement.executeQuery(
              "select quote_literal(gid) from pg_prepared_xacts where database = '" + name + "'")) {
        while (row.next()) {
          prepared.add(row.getString(1));
        }
      }
      for (String gid : prepared) {
        statement.execute("rollback prepared " + gid);
      }
    }
  }

  /**
   * The server's cumulative statistics.
   *
   * @param logForces calls of fsync or fdatasync by the processes that serve connections
   * @param commits the transactions committed in the selected databases, including read-only ones
   * @param walBytes the bytes appended to the write-ahead log of the whole server
   */
  public record Counters(long logForces, long commits, long walBytes) {}

  /**
   * Reads the counters once no client is connected to the databases, because a backend flushes its
   * statistics when its connection closes.
   *
   * @throws IllegalStateException when a client stays connected
   */
  public Counters countersAfterDisconnect(List<String> names) throws SQLException {
    String inDatabases = "datname in ('" + String.join("', '", names) + "')";
    String countConnections = "select count(*) from pg_stat_activity where " + inDatabases;
    long deadline = System.nanoTime() + DISCONNECT_TIMEOUT.toNanos();
    while (!queryValue(countConnections).equals("0")) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException(
            names + ": still connected after " + DISCONNECT_TIMEOUT + " (expected: no connection)");
      }
      server.execute("select pg_sleep(0.05)");
    }
    return new Counters(
        Long.parseLong(
            queryValue(
                "select coalesce(sum(fsyncs), 0) from pg_stat_io"
                    + " where object = 'wal' and backend_type = 'client backend'")),
        Long.parseLong(
            queryValue("select sum(xact_commit) from pg_stat_database where " + inDatabases)),
        Long.parseLong(queryValue("select pg_current_wal_insert_lsn() - '0/0'")));
  }

  private String queryValue(String query) throws SQLException {
    try (Connection connection = server.dataSource().getConnection();
        Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery(query)) {
      result.next();
      return result.getString(1);
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    WorkDirectory.delete(directory);
  }
}
