package io.quorate.compatibility.stored;

import io.quorate.harness.MySql;
import io.quorate.harness.Postgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * The committed folder {@code RELEASE/NAME} of a store. It has the expected facts, one per line,
 * and the data: an archive of a directory, dumps of databases, or both.
 */
record FrozenStore(Path folder) {
  static final Path ROOT =
      Path.of(System.getProperty("quorate.root"), "testing/compatibility/src/test/stores");

  /** The name of a prepared transaction is unique in the whole server, and stores reuse names. */
  private static final ReentrantLock PREPARED = new ReentrantLock();

  /** Returns the stores of all releases. */
  static List<FrozenStore> all() throws IOException {
    try (Stream<Path> paths = Files.walk(ROOT, 2)) {
      return paths
          .filter(path -> path.getNameCount() == ROOT.getNameCount() + 2)
          .sorted()
          .map(FrozenStore::new)
          .toList();
    }
  }

  String release() {
    return folder.getParent().getFileName().toString();
  }

  String name() {
    return folder.getFileName().toString();
  }

  Path facts() {
    return folder.resolve("facts.txt");
  }

  Path files() {
    return folder.resolve("files.zip");
  }

  Path postgresDump() {
    return folder.resolve("postgresql.sql");
  }

  Path mysqlDump() {
    return folder.resolve("mysql.sql");
  }

  /** Restores the data into an empty directory and new databases, and returns the facts found. */
  List<String> read(Path directory) throws Exception {
    String postgres = Files.exists(postgresDump()) ? Files.readString(postgresDump()) : "";
    if (postgres.contains("prepare transaction")) {
      PREPARED.lock();
    }
    try (var fixture =
        new Fixture(
            false,
            directory,
            newPostgresDatabase(),
            Files.exists(mysqlDump()) ? newMySqlDatabase() : "")) {
      if (Files.exists(files())) {
        Archives.unpack(files(), directory);
      }
      if (!postgres.isEmpty()) {
        Dumps.loadPostgres(fixture.postgres(), postgres);
      }
      if (Files.exists(mysqlDump())) {
        Dumps.loadMySql(fixture.mysql().getURL(), Files.readString(mysqlDump()));
      }
      Stores.named(name()).read(fixture);
      return fixture.facts();
    } finally {
      if (PREPARED.isHeldByCurrentThread()) {
        PREPARED.unlock();
      }
    }
  }

  /** Returns the URL of an empty database. */
  static String newPostgresDatabase() throws Exception {
    return Postgres.shared().url(Postgres.shared().newDatabase().getDatabaseName());
  }

  /** Returns the URL of an empty database. */
  static String newMySqlDatabase() throws Exception {
    return MySql.shared(MySql.Product.MYSQL).newDatabase();
  }

  @Override
  public String toString() {
    return release() + "/" + name();
  }
}
