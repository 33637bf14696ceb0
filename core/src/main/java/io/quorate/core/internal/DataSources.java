package io.quorate.core.internal;

import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientConnectionException;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.sql.XADataSource;

/**
 * Opens the libraries' database connections. Drivers quote a malformed URL in their exceptions,
 * which are logged and stored, so its password is removed here.
 */
public final class DataSources {
  private static final int CAUSES_MAX = 16;

  /** A driver that does not support {@code USER:PASSWORD@HOST} takes the password for a port. */
  private static final Pattern INVALID_PORT =
      Pattern.compile("(?s)(port value ?: |For input string: |host:port pair ).+");

  private DataSources() {}

  /** Returns {@link DataSource#getConnection()}. */
  public static Connection connect(DataSource source) throws SQLException {
    try {
      return source.getConnection();
    } catch (SQLException failure) {
      throw masked(failure);
    }
  }

  /** Returns {@link XADataSource#getXAConnection()}. */
  public static XAConnection connectXa(XADataSource source) throws SQLException {
    try {
      return source.getXAConnection();
    } catch (SQLException failure) {
      throw masked(failure);
    }
  }

  /** Returns the failure itself, unless it or one of its causes has a password. */
  private static SQLException masked(SQLException failure) {
    Throwable each = failure;
    for (int depth = 0; each != null && depth < CAUSES_MAX; depth++, each = each.getCause()) {
      if (!mask(each).equals(String.valueOf(each.getMessage()))) {
        String cause =
            depth == 0 ? "" : " (%s: %s)".formatted(each.getClass().getSimpleName(), mask(each));
        return copy(failure, mask(failure) + cause);
      }
    }
    return failure;
  }

  /** Keeps the JDBC types by which callers recognize an outage. */
  private static SQLException copy(SQLException failure, String message) {
    String state = failure.getSQLState();
    int code = failure.getErrorCode();
    return switch (failure) {
      case SQLTransientConnectionException e ->
          new SQLTransientConnectionException(message, state, code);
      case SQLNonTransientConnectionException e ->
          new SQLNonTransientConnectionException(message, state, code);
      case SQLRecoverableException e -> new SQLRecoverableException(message, state, code);
      default -> new SQLException(message, state, code);
    };
  }

  private static String mask(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    // Drivers put the URL last, and its password may contain spaces.
    int url = failure instanceof UnknownHostException ? 0 : message.indexOf("jdbc:");
    if (url >= 0) {
      message = message.substring(0, url) + Passwords.maskUrl(message.substring(url));
    }
    return INVALID_PORT.matcher(Passwords.maskUrlsIn(message)).replaceFirst("$1***");
  }
}
