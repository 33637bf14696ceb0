package io.quorate.compatibility.stored;

import io.quorate.harness.Command;
import io.quorate.harness.WorkDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Creates a {@link FrozenStore} with today's code. It is also the main class of the writer. */
final class Freezer {
  private Freezer() {}

  /**
   * Runs the store's writer in a child JVM, saves the data that it leaves, and then saves the facts
   * that the reader finds in a copy.
   *
   * @param work an empty directory
   */
  static void freeze(FrozenStore store, Path work) throws Exception {
    Path data = Files.createDirectory(work.resolve("written"));
    String postgres = FrozenStore.newPostgresDatabase();
    String mysql = FrozenStore.newMySqlDatabase();
    try (var written = new Fixture(false, data, postgres, mysql)) {
      Dumps.recordSchema(written.postgres());
      String unused =
          Command.java(Freezer.class, Command.SHORT_LIVED)
              .with(store.name(), data, postgres, mysql)
              .runSuccessfully();
      WorkDirectory.emptied(store.folder());
      saveUnlessEmpty(store.postgresDump(), Dumps.ofPostgres(written.postgres()));
      saveUnlessEmpty(store.mysqlDump(), Dumps.ofMySql(written.mysql()));
    }
    try (Stream<Path> files = Files.list(data)) {
      if (files.findAny().isPresent()) {
        Archives.pack(data, store.files());
      }
    }
    Files.write(store.facts(), store.read(Files.createDirectory(work.resolve("copy"))));
  }

  private static void saveUnlessEmpty(Path file, List<String> lines) throws IOException {
    if (!lines.isEmpty()) {
      Files.write(file, lines);
    }
  }

  /** Takes the name of a store, a directory, and the URLs of a PostgreSQL and a MySQL database. */
  public static void main(String[] arguments) {
    // A writer that hangs must not outlive its test.
    CompletableFuture.delayedExecutor(4, TimeUnit.MINUTES)
        .execute(() -> Runtime.getRuntime().halt(2));
    try {
      var fixture = new Fixture(true, Path.of(arguments[1]), arguments[2], arguments[3]);
      Stores.named(arguments[0]).write(fixture);
      Runtime.getRuntime().halt(0);
    } catch (Throwable failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }
}
