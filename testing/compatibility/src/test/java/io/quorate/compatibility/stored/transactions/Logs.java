package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.FOREVER;
import static io.quorate.compatibility.stored.Readers.TIMEOUT;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.nio.file.Path;
import java.time.Duration;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;

/**
 * Opens logs and databases with the settings that the stores without a writer were written with.
 */
public final class Logs {
  static final FileLogConfig FILES = FileLogConfig.defaults().withRetention(FOREVER);

  /** Has the stored owner's name, so that a coordinator need not wait for the stored lease. */
  static final RuntimeConfig RUNTIME = RuntimeConfig.defaults().withOwner("released");

  private Logs() {}

  /**
   * Opens the log that is the fixture's whole directory, or the shard {@code shop} of its database.
   */
  static TransactionLog open(Backend backend, Fixture fixture, boolean createTables) {
    return fixture.closing(
        switch (backend) {
          case FILE -> FileTransactionLog.open(fixture.directory, FILES);
          case H2 -> jdbc(h2(fixture.directory), createTables);
          default -> jdbc(backend.dataSource(fixture), createTables);
        });
  }

  static JdbcTransactionLog jdbc(DataSource source, boolean createTables) {
    return JdbcTransactionLog.open(config(source).shard("shop").createTables(createTables).build());
  }

  static JdbcLogConfig.Builder config(DataSource source) {
    return JdbcLogConfig.builder(source)
        .retention(FOREVER)
        .purgeEvery(Duration.ZERO)
        .unavailableAfter(TIMEOUT);
  }

  /** Returns the H2 database {@code shop} in a directory. */
  public static JdbcDataSource h2(Path directory) {
    return h2(directory.resolve("shop"), "sesame");
  }

  static JdbcDataSource h2(Path file, String password) {
    var source = new JdbcDataSource();
    source.setURL("jdbc:h2:file:" + file.toAbsolutePath() + ";WRITE_DELAY=0;TRACE_LEVEL_FILE=0");
    source.setUser("sa");
    source.setPassword(password);
    return source;
  }
}
