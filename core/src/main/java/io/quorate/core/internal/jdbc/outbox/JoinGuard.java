package io.quorate.core.internal.jdbc.outbox;

import io.quorate.core.internal.jdbc.connection.Database;
import io.quorate.core.internal.jdbc.dialect.Dialect;
import io.quorate.core.internal.jdbc.sql.Statements;
import io.quorate.core.internal.tx.database.ForeignConnectionException;
import io.quorate.core.internal.tx.log.RewindDetector;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an application's connection leads to the database that this log polls. Thread-safe.
 *
 * <p>Nothing in the tables can show that, because a restored dump or a cloned server has the same
 * contents. The server is recognized by properties of its own instead, and another node of a Galera
 * cluster by those of the cluster.
 */
public final class JoinGuard {
  private record Location(String server, String database) {
    @Override
    public String toString() {
      return "database " + database + (server.isEmpty() ? "" : " of server " + server);
    }
  }

  private final Dialect dialect;
  private final Database database;
  private final RewindDetector detector;
  private final String select;
  private volatile @Nullable Location known;
  private volatile String product = "";

  /** The cluster, in place of a server, that the log was opened on; null for a single writer. */
  private volatile @Nullable Location cluster;

  public JoinGuard(Dialect dialect, Database database, RewindDetector detector) {
    this.dialect = dialect;
    this.database = database;
    this.detector = detector;
    select = dialect.location();
  }

  /**
   * Records the log's server and database when it is opened, so that {@link #require} usually needs
   * no second connection.
   */
  public void open(Connection own) throws SQLException {
    Location location = read(own);
    known = location;
    product = own.getMetaData().getDatabaseProductName();
    cluster = clusterOf(own, location);
  }

  /**
   * Throws {@link ForeignConnectionException} for another database. If that is of the same kind,
   * the transaction stays usable.
   */
  public void require(Connection callers) throws SQLException {
    Location actual;
    try {
      actual = read(callers);
    } catch (SQLException failure) {
      throw explained(failure, callers);
    }
    String polled = detector.baseline().highest().server();
    if (actual.equals(known) && (polled.isEmpty() || polled.startsWith(actual.server()))) {
      return;
    }
    if (cluster != null && cluster.equals(clusterOf(callers, actual))) {
      return;
    }
    // The server may have restarted or failed over.
    Location current = database.query("location", this::read);
    known = current;
    if (!actual.equals(current)) {
      throw new ForeignConnectionException(actual.toString(), current.toString());
    }
  }

  /**
   * Recognizes another kind of database as the reason why the log's query has failed. Product names
   * alone prove nothing, because drivers name one server differently.
   */
  private SQLException explained(SQLException failure, Connection callers) {
    String other;
    try {
      other = callers.getMetaData().getDatabaseProductName();
    } catch (SQLException unusable) {
      return failure;
    }
    if (kind(other).equals(kind(product))) {
      return failure;
    }
    var foreign = new ForeignConnectionException(other, "the " + product + " " + known);
    foreign.initCause(failure);
    return foreign;
  }

  private static String kind(@Nullable String product) {
    return "MariaDB".equals(product) ? "MySQL" : String.valueOf(product);
  }

  private @Nullable Location clusterOf(Connection connection, Location node) throws SQLException {
    return dialect.cluster(connection).map(id -> new Location(id, node.database())).orElse(null);
  }

  private Location read(Connection connection) throws SQLException {
    return Statements.query(
            connection,
            select,
            row -> new Location(Objects.toString(row.getString(1), ""), row.getString(2)))
        .getFirst();
  }
}
