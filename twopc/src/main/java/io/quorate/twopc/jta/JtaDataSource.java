package io.quorate.twopc.jta;

import io.quorate.twopc.Participant;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Connections to a participant that join the calling thread's transaction. */
final class JtaDataSource implements DataSource {
  private final JtaTransactions transactions;
  private final Participant participant;

  JtaDataSource(JtaTransactions transactions, Participant participant) {
    this.transactions = transactions;
    this.participant = participant;
  }

  @Override
  public Connection getConnection() throws SQLException {
    JtaTransaction tx = transactions.open();
    return tx == null ? participant.connection() : tx.connection(participant);
  }

  @Override
  public Connection getConnection(String user, String password) throws SQLException {
    throw new SQLFeatureNotSupportedException(
        "user: not supported; set the credentials on the participant's data source");
  }

  @Override
  public @Nullable PrintWriter getLogWriter() {
    return null;
  }

  @Override
  public void setLogWriter(@Nullable PrintWriter out) {
    // Ignored: this data source does not use a log writer.
  }

  @Override
  public void setLoginTimeout(int seconds) throws SQLException {
    throw new SQLFeatureNotSupportedException(
        "setLoginTimeout() is not supported; set the timeout on the participant's"
            + " data source");
  }

  @Override
  public int getLoginTimeout() {
    return 0;
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    throw new SQLFeatureNotSupportedException("this data source logs through SLF4J");
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    if (type.isInstance(this)) {
      return type.cast(this);
    }
    throw new SQLException("type: " + type + " (expected: DataSource)");
  }

  @Override
  public boolean isWrapperFor(Class<?> type) {
    return type.isInstance(this);
  }
}
