package io.quorate.benchmarks.kit;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** A thread-safe pool of connections in autocommit mode. */
public final class ConnectionPool implements AutoCloseable {
  private final HikariDataSource connections;

  private ConnectionPool(HikariDataSource connections) {
    this.connections = connections;
  }

  /** Opens a pool of up to {@code size} connections to a JDBC URL. The caller closes it. */
  public static ConnectionPool open(String url, String user, int size) {
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl(url);
    config.setUsername(user);
    config.setMaximumPoolSize(size);
    // Even an idle connection uses memory on the server, so start with one and grow under load.
    config.setMinimumIdle(1);
    config.setPoolName("bench");
    return new ConnectionPool(new HikariDataSource(config));
  }

  /** The pool as a data source. */
  public DataSource dataSource() {
    return connections;
  }

  /** Borrows a connection. Closing it returns it to the pool. */
  public Connection borrow() throws SQLException {
    return connections.getConnection();
  }

  /** Runs a script of statements, for example a schema. */
  public void execute(String script) throws SQLException {
    try (Connection connection = borrow();
        Statement statement = connection.createStatement()) {
      statement.execute(script);
    }
  }

  /** Returns PostgreSQL's next transaction ID. It assigns one only to a transaction that writes. */
  long nextTransactionId() throws SQLException {
    try (Connection connection = borrow();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("select pg_snapshot_xmax(pg_current_snapshot())")) {
      row.next();
      return Long.parseLong(row.getString(1));
    }
  }

  @Override
  public void close() {
    connections.close();
  }
}
