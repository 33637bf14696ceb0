package io.quorate.tcc;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.harness.Postgres;
import java.sql.SQLException;
import org.postgresql.ds.PGSimpleDataSource;

/** Creates banks in separate databases on a shared PostgreSQL server. */
final class PostgresBanks {
  private PostgresBanks() {}

  /** Returns the URL of a new database, for this process and for others. */
  static String newDatabase() throws SQLException {
    return Postgres.shared().newDatabase().getURL();
  }

  static Bank open(String name) throws SQLException {
    return at(name, newDatabase(), "read committed").create();
  }

  /** Connects to the bank at a URL, without creating its tables. */
  static Bank at(String name, String url, String isolation) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setURL(url);
    source.setUser("postgres");
    source.setOptions("-c default_transaction_isolation=" + isolation.replace(" ", "\\ "));
    // The pool discards broken connections, such as those of interrupted calls.
    HikariConfig pooling = new HikariConfig();
    pooling.setDataSource(source);
    pooling.setMaximumPoolSize(20);
    pooling.setMinimumIdle(0);
    // Skip the pool's startup check, which would open and close an extra connection.
    pooling.setInitializationFailTimeout(-1);
    pooling.setIdleTimeout(10_000);
    return new Bank(name, new HikariDataSource(pooling), Barrier.postgres(Bank.BARRIER));
  }
}
