package io.quorate.compatibility.stored;

import static io.quorate.compatibility.stored.Readers.FOREVER;

import io.quorate.compatibility.stored.raft.RaftGroupStore;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WriteAheadLog;
import io.quorate.raft.RaftNode;
import io.quorate.raft.session.SessionMachine;
import io.quorate.raft.txlog.RaftLogConfig;
import io.quorate.raft.txlog.RaftTransactionLog;
import io.quorate.raft.txlog.TableLimits;
import io.quorate.raft.txlog.TransactionTable;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;

/** The storage of a transaction log or a barrier. */
public enum Backend {
  FILE,
  H2,
  POSTGRESQL,
  MYSQL,
  RAFT;

  /**
   * A log's time never goes back, so no wait that starts at this time has ended when it is read.
   */
  private static final Instant WRITTEN = Instant.parse("2100-01-01T00:00:00Z");

  /**
   * Uses a fixed owner name, so that the reader can take over the log without waiting for the
   * writer's lease to expire.
   */
  public static RuntimeConfig runtime() {
    return RuntimeConfig.defaults().withOwner("shop").withLease(Duration.ofMinutes(5));
  }

  /** An open log, with its node if it is stored on Raft. */
  public record Opened(TransactionLog log, @Nullable RaftNode node) {}

  /** Opens the log, and creates its missing tables. */
  public TransactionLog log(Fixture fixture) throws IOException, SQLException {
    return open(fixture, true).log();
  }

  /** Opens the log. The writer's log gets the time {@link #WRITTEN}. */
  public Opened open(Fixture fixture, boolean createTables) throws IOException, SQLException {
    InstantSource clock = fixture.isWriting ? () -> WRITTEN : InstantSource.system();
    if (this == FILE) {
      return new Opened(fixture.closing(fileLog(fixture, clock)), null);
    }
    if (this == RAFT) {
      var table = new TransactionTable();
      RaftNode node = RaftGroupStore.join(fixture, new SessionMachine(table, 100));
      RaftGroupStore.elect(fixture, node);
      var config =
          RaftLogConfig.defaults()
              .withLimits(new TableLimits(64 << 20, FOREVER, 64 << 20))
              .withClocks(Ticker.system(), clock);
      return new Opened(fixture.closing(RaftTransactionLog.open(node, table, config)), node);
    }
    DataSource database = dataSource(fixture);
    var config =
        JdbcLogConfig.builder(database)
            .shard("east")
            .retention(FOREVER)
            .createTables(createTables)
            .build();
    if (fixture.isWriting) {
      JdbcTransactionLog.open(config).close();
      Sql.execute(database, "update tx_epoch set clock = " + WRITTEN.getEpochSecond());
    }
    return new Opened(fixture.closing(JdbcTransactionLog.open(config)), null);
  }

  /** Opens the file log with a given wall clock. Its small segments make checkpoints frequent. */
  public static TransactionLog fileLog(Fixture fixture, InstantSource clock) throws IOException {
    return fileLog(fixture, Ticker.system(), clock);
  }

  /** Opens the file log of a writer whose time passes with this ticker. */
  public static TransactionLog fileLog(Fixture fixture, Ticker ticker) throws IOException {
    return fileLog(fixture, ticker, () -> WRITTEN);
  }

  private static TransactionLog fileLog(Fixture fixture, Ticker ticker, InstantSource clock)
      throws IOException {
    var config =
        FileLogConfig.defaults()
            .withWal(WalConfig.defaults().segmentBytes(16 << 10))
            .withCheckpointBytes(32 << 10)
            .withRetention(FOREVER);
    var wal = WriteAheadLog.open(fixture.directory.resolve("log"), config.wal());
    return FileTransactionLog.open(wal, "log", config, ticker, clock, Thread::startVirtualThread);
  }

  /** Returns the barrier for this database. */
  public Barrier barrier() {
    return switch (this) {
      case H2 -> Barrier.h2();
      case POSTGRESQL -> Barrier.postgres();
      case MYSQL -> Barrier.mysql();
      case FILE, RAFT -> throw new IllegalStateException(this + ": has no barrier");
    };
  }

  /** Returns the fixture's database. */
  public DataSource dataSource(Fixture fixture) {
    if (this == POSTGRESQL) {
      return fixture.postgres();
    }
    if (this == MYSQL) {
      return fixture.mysql();
    }
    var h2 = new JdbcDataSource();
    h2.setURL("jdbc:h2:" + fixture.directory.resolve("h2") + ";WRITE_DELAY=0");
    try {
      fixture.closing(h2.getConnection()); // H2 closes a database with its last connection.
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
    return h2;
  }
}
