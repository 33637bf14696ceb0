package io.quorate.compatibility;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.core.wal.WalConfig;
import io.quorate.raft.RaftNode;
import io.quorate.raft.session.SessionMachine;
import io.quorate.raft.txlog.RaftLogConfig;
import io.quorate.raft.txlog.RaftTransactionLog;
import io.quorate.raft.txlog.TransactionTable;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/** The storage of a transaction log or a barrier. */
enum Backend {
  FILE,
  H2,
  POSTGRESQL,
  MYSQL,
  RAFT;

  /** Small segments are quick to create, and make checkpoints frequent. */
  static WalConfig smallSegments() {
    return WalConfig.defaults().segmentBytes(16 << 10);
  }

  /**
   * Uses a fixed owner name, so that the current release can take over the log without waiting for
   * the earlier release's lease to expire.
   */
  static RuntimeConfig runtime() {
    return RuntimeConfig.defaults().withOwner("shop").withLease(Duration.ofMinutes(5));
  }

  /** An open log, with its node if it is stored on Raft. */
  record Opened(TransactionLog log, @Nullable RaftNode node) {}

  TransactionLog log(Fixture fixture) {
    return open(fixture, true).log();
  }

  Opened open(Fixture fixture, boolean createTables) {
    if (this == FILE) {
      var config = FileLogConfig.defaults().withWal(smallSegments()).withCheckpointBytes(32 << 10);
      var log = fixture.closing(FileTransactionLog.open(fixture.directory.resolve("log"), config));
      return new Opened(log, null);
    }
    if (this == RAFT) {
      var table = new TransactionTable();
      RaftNode node = RaftGroupStore.join(fixture, new SessionMachine(table, 100));
      RaftGroupStore.elect(fixture, node);
      var log = fixture.closing(RaftTransactionLog.open(node, table, RaftLogConfig.defaults()));
      return new Opened(log, node);
    }
    var config =
        JdbcLogConfig.builder(dataSource(fixture)).shard("east").createTables(createTables);
    return new Opened(fixture.closing(JdbcTransactionLog.open(config.build())), null);
  }

  Barrier barrier() {
    return switch (this) {
      case H2 -> Barrier.h2();
      case POSTGRESQL -> Barrier.postgres();
      case MYSQL -> Barrier.mysql();
      case FILE, RAFT -> throw new IllegalStateException(this + ": has no barrier");
    };
  }

  DataSource dataSource(Fixture fixture) {
    if (this == POSTGRESQL) {
      var postgres = new PGSimpleDataSource();
      postgres.setURL(fixture.postgresUrl);
      return postgres;
    }
    if (this == MYSQL) {
      var mysql = new MysqlDataSource();
      mysql.setURL(fixture.mysqlUrl);
      return mysql;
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
