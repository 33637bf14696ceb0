package io.quorate.tcc;

import io.quorate.core.tx.barrier.Barrier;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.jdbcx.JdbcConnectionPool;

/** Creates banks in separate in-memory H2 databases. */
final class H2Banks {
  private static final AtomicInteger NUMBER = new AtomicInteger();

  private H2Banks() {}

  static Bank open(String name) throws SQLException {
    String url = "jdbc:h2:mem:" + name + NUMBER.incrementAndGet() + ";DB_CLOSE_DELAY=-1";
    return new Bank(name, JdbcConnectionPool.create(url, "", ""), Barrier.h2(Bank.BARRIER))
        .create();
  }
}
