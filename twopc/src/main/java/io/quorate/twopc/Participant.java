package io.quorate.twopc;

import static java.util.Objects.requireNonNull;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.function.Function;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;

/**
 * A database that participates in two-phase commit, or another XA {@link #resource} that is
 * registered for recovery. Instances are thread-safe.
 *
 * <p>The participant's name is stored in the log and in the IDs of prepared branches, so it must
 * not change while unfinished transactions may exist.
 */
public final class Participant {
  private final String name;
  private final ResourceManager store;
  private final boolean isLastResource;

  private Participant(String name, ResourceManager store, boolean isLastResource) {
    if (!BranchId.BRANCH.matcher(requireNonNull(name, "name")).matches()) {
      throw new IllegalArgumentException(
          "name: \"%s\" (expected: 1..48 letters, digits, '.', '-' and '_')".formatted(name));
    }
    this.name = name;
    this.store = store;
    this.isLastResource = isLastResource;
  }

  /**
   * Creates a participant for PostgreSQL 15 or later. The server's {@code
   * max_prepared_transactions} must exceed the number of concurrent transactions.
   *
   * @param name 1 to 48 letters, digits, '.', '-' and '_'
   * @param database a plain (non-XA) data source, typically a pool. It must supply one connection
   *     per concurrent transaction, plus one for recovery
   */
  public static Participant postgres(String name, DataSource database) {
    return new Participant(name, new PostgresStore(requireNonNull(database, "database")), false);
  }

  /**
   * Creates a participant for an XA database. MySQL, MariaDB and H2 are tested, and others are not.
   * On MySQL, the user needs {@code XA_RECOVER_ADMIN}. For PostgreSQL, use {@link #postgres}
   * instead, because its XA driver can report a rolled-back transaction as prepared.
   *
   * @param name 1 to 48 letters, digits, '.', '-' and '_'
   * @param database the source of XA connections, which the participant pools for later
   *     transactions
   */
  public static Participant xa(String name, XADataSource database) {
    return new Participant(name, new XaStore(requireNonNull(database, "database")), false);
  }

  /**
   * Creates a participant for the PostgreSQL database (15 or later) that holds the coordinator's
   * log. This database is never prepared: once all others are, its own commit carries the decision
   * (last resource commit). That single commit replaces the database's two fsyncs and the log's
   * one, and the database does not need {@code max_prepared_transactions}. A transaction can have
   * at most one such participant.
   *
   * @param name 1 to 48 letters, digits, '.', '-' and '_'
   * @param database the database that holds the coordinator's {@link
   *     io.quorate.core.tx.log.jdbc.JdbcTransactionLog}
   */
  public static Participant postgresWithLog(String name, DataSource database) {
    return new Participant(name, new PostgresStore(requireNonNull(database, "database")), true);
  }

  /**
   * Registers any XA resource, such as a message broker, for recovery only. The application or its
   * connection pool still {@linkplain TwoPhaseTransaction#enlist enlists} the resource in each
   * transaction. After a crash or a lost connection, the coordinator commits or rolls back those
   * branches through this participant. For JMS:
   *
   * <pre>{@code
   * Participant.resource("broker", factory::createXAContext, XAJMSContext::getXAResource)
   * }</pre>
   *
   * <p>The participant has no JDBC connections: a request for one throws {@link
   * java.sql.SQLFeatureNotSupportedException}.
   *
   * @param name 1 to 48 letters, digits, '.', '-' and '_'
   * @param connect opens a connection for one recovery call or scan, after which the coordinator
   *     closes it. It may be called concurrently, and is called again later if it fails. A call
   *     that takes more than 10 seconds counts as failed
   * @param resource returns the XA resource of such a connection
   */
  public static <C extends AutoCloseable> Participant resource(
      String name, Callable<C> connect, Function<C, XAResource> resource) {
    requireNonNull(connect, "connect");
    requireNonNull(resource, "resource");
    return new Participant(name, new RecoveryResource<>(name, connect, resource), false);
  }

  /** Returns the name that identifies this participant in the log and in messages. */
  public String name() {
    return name;
  }

  /**
   * Returns a connection that is not part of any distributed transaction. The caller must close it.
   *
   * @throws SQLException if no connection can be obtained, or this is a {@link #resource}
   */
  public Connection connection() throws SQLException {
    return store.connection();
  }

  ResourceManager store() {
    return store;
  }

  boolean isLastResource() {
    return isLastResource;
  }

  @Override
  public String toString() {
    return name;
  }
}
