package io.quorate.harness;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A real PostgreSQL server on loopback, from binaries that come with Maven. It fsyncs every commit
 * and accepts prepared transactions. Its user is {@value #USER}, without a password.
 */
public final class Postgres implements AutoCloseable {
  /** The superuser, and the name of the database that always exists. */
  public static final String USER = "postgres";

  /** The embedded server's own defaults give up durability for speed. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "fsync", "on",
          "synchronous_commit", "on",
          "max_connections", "200",
          "max_prepared_transactions", "64");

  private static final Duration START_MAX = Duration.ofMinutes(5);

  private final Path data;
  private final Map<String, String> settings = new HashMap<>(DEFAULTS);
  private final int port;
  private final boolean closesAtExit;
  private final AtomicInteger databases = new AtomicInteger();
  private volatile EmbeddedPostgres server;

  private Postgres(Path data, int port, Map<String, String> settings, boolean closesAtExit)
      throws IOException {
    this.data = data;
    this.port = port;
    this.closesAtExit = closesAtExit;
    this.settings.putAll(settings);
    server = launch();
  }

  /** Starts a server on the data in a directory, which is initialized if it is empty. */
  public static Postgres start(Path data) throws IOException {
    return start(data, Ports.reserve(), Map.of());
  }

  /**
   * Starts a server on a given port, with additional settings. It logs to {@code server.log} in its
   * directory, which the caller deletes. It stops when it is closed or the JVM shuts down.
   */
  public static Postgres start(Path data, int port, Map<String, String> settings)
      throws IOException {
    return new Postgres(data, port, settings, true);
  }

  /** Returns the one server of this JVM's tests: started on first use, and deleted at exit. */
  public static Postgres shared() {
    return Shared.SERVER;
  }

  private static final class Shared {
    static final Postgres SERVER = start();

    private static Postgres start() {
      try {
        Path data = Files.createTempDirectory("quorate-postgres-");
        // Tests provoke deadlocks.
        Postgres shared =
            new Postgres(data, Ports.reserve(), Map.of("deadlock_timeout", "50ms"), false);
        Runtime.getRuntime().addShutdownHook(new Thread(shared::discard));
        return shared;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private EmbeddedPostgres launch() throws IOException {
    EmbeddedPostgres.Builder builder =
        EmbeddedPostgres.builder()
            .setDataDirectory(data)
            .setCleanDataDirectory(false)
            .setRegisterShutdownHook(closesAtExit)
            .setPort(port)
            .setPGStartupWait(START_MAX)
            .setServerConfig("logging_collector", "on")
            .setServerConfig("log_directory", ".")
            .setServerConfig("log_filename", "server.log");
    settings.forEach(builder::setServerConfig);
    return builder.start();
  }

  /** Returns its port. */
  public int port() {
    return port;
  }

  /** Returns the process id of the postmaster. */
  public long pid() throws IOException {
    return Long.parseLong(Files.readAllLines(pidFile()).getFirst().strip());
  }

  /** Returns the JDBC URL of a database, including the user. */
  public String url(String database) {
    return server.getJdbcUrl(USER, database);
  }

  /** Returns a new data source, without a pool, for a database. */
  public PGSimpleDataSource dataSource(String database) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setURL(url(database));
    return source;
  }

  /** Returns a new data source for the database {@value #USER}. */
  public PGSimpleDataSource dataSource() {
    return dataSource(USER);
  }

  /** Creates an empty database with a name of its own, and returns a data source for it. */
  public PGSimpleDataSource newDatabase() throws SQLException {
    String name = "database" + databases.incrementAndGet();
    execute("create database " + name);
    return dataSource(name);
  }

  /** Runs a statement in the database {@value #USER}. */
  public void execute(String sql) throws SQLException {
    try (Connection connection = dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Kills all its processes with SIGKILL, and starts it again on the same data and port. */
  public void crashAndRestart() throws IOException {
    crash();
    server.close();
    server = launch();
  }

  private void crash() throws IOException {
    ProcessHandle postmaster = ProcessHandle.of(pid()).orElseThrow();
    // Stopped first, so that it forks no further process: a survivor would keep the shared memory,
    // and the next server from starting.
    ChildProcess.signal(postmaster, "STOP");
    List<ProcessHandle> all =
        Stream.concat(Stream.of(postmaster), postmaster.descendants()).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    // With a timeout: in a container without an init process, they remain as zombies.
    all.stream()
        .map(process -> process.onExit().completeOnTimeout(process, 30, TimeUnit.SECONDS))
        .toList()
        .forEach(CompletableFuture::join);
    Files.deleteIfExists(pidFile());
  }

  /** An immediate shutdown: a checkpoint of data that is deleted next would only cost time. */
  private void discard() {
    try {
      ChildProcess.signal(ProcessHandle.of(pid()).orElseThrow(), "QUIT");
      awaitShutdown();
      WorkDirectory.delete(data);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Shuts the server down cleanly, and keeps its data. */
  @Override
  public void close() throws IOException {
    server.close();
    awaitShutdown(); // The library gives up after five seconds.
  }

  private void awaitShutdown() throws IOException {
    long deadline = System.nanoTime() + START_MAX.toNanos();
    while (Files.exists(pidFile())) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("PostgreSQL in %s did not stop within %s".formatted(data, START_MAX));
      }
      LockSupport.parkNanos(10_000_000);
    }
  }

  private Path pidFile() {
    return data.resolve("postmaster.pid");
  }
}
