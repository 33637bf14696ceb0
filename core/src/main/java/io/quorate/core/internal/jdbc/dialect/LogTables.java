package io.quorate.core.internal.jdbc.dialect;

import io.quorate.core.internal.jdbc.batch.BatchPlan;
import io.quorate.core.internal.jdbc.batch.Member;
import io.quorate.core.internal.jdbc.batch.PendingAppend;
import io.quorate.core.internal.jdbc.sql.Columns;
import io.quorate.core.internal.jdbc.sql.DatabaseWork;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;

/**
 * The database-specific statements that write the log. The methods that read and commit a batch of
 * appends are called by one thread at a time.
 */
public interface LogTables {

  /**
   * Returns whether {@link #commit} verifies the plan and commits it in one round trip, on a
   * connection in autocommit mode. Otherwise it relies on a lock that {@link #read} has taken.
   */
  boolean isPipelined();

  /** Reads the rows that decide which appends of a batch are valid. */
  BatchPlan.Snapshot read(Connection connection, List<PendingAppend> batch) throws SQLException;

  /**
   * Durably commits the appends that the plan accepted.
   *
   * @return false if the tables are not as the plan assumed; nothing was committed
   * @throws CommitUnanswered if the result is unknown; after any other {@code SQLException},
   *     nothing was committed
   */
  boolean commit(Connection connection, BatchPlan plan) throws SQLException;

  /**
   * Returns idempotent work that settles a COMMIT whose response was lost. Once the work has run,
   * that commit has either happened or never will, so reading the tables gives a final result.
   */
  DatabaseWork<?> settlement(BatchPlan unanswered);

  /** Sets up the session of a borrowed connection. */
  default void enter(Connection connection) throws SQLException {}

  /** Undoes {@link #enter}. */
  default void exit(Connection connection) throws SQLException {}

  /**
   * Fences all writers except the given epoch, or all of them for {@link Epoch#NONE}. The default
   * does nothing, because on most databases the caller's lock on the epoch row is sufficient.
   */
  default void fenceAllBut(Connection connection, Epoch epoch) throws SQLException {}

  /** Durably commits one statement. */
  void update(Connection connection, String sql, String... parameters) throws SQLException;

  /** Returns whether a lock timeout may be due to a slow commit, which will finish by itself. */
  default boolean isAnotherCommitting(Connection connection) throws SQLException {
    return false;
  }

  /**
   * Returns whether this dialect sets the isolation level to READ COMMITTED in SQL. If not, the log
   * sets it through the JDBC connection.
   */
  default boolean setsIsolation() {
    return false;
  }

  /**
   * Begins a transaction with the {@link SessionTimeouts} and a synchronous commit, even if the
   * server is configured to commit asynchronously.
   */
  default void durably(Connection connection) throws SQLException {}

  /**
   * Terminates the sessions that hold a lock in the epoch table and have waited for their client
   * for longer than the idle timeout; returns their number.
   */
  default int terminateSilentSessions(Connection connection) throws SQLException {
    return 0;
  }

  /** Refuses to read from a server that cannot write: it may lack the latest records. */
  default void requirePrimary(Connection connection) throws SQLException {}

  /** Fsyncs committed data, on databases whose COMMIT does not. */
  default void force(Connection connection) throws SQLException {}

  /**
   * Returns whether an epoch is current. If so, a lock prevents a takeover until the caller's
   * transaction ends, and that transaction's COMMIT is made synchronous if the database allows it.
   */
  boolean holds(Connection transaction, Epoch epoch) throws SQLException;

  /** Works like {@link #holds(Connection, Epoch)}, for a replica's membership. */
  default boolean holds(Connection transaction, Member member) throws SQLException {
    return false;
  }

  /** Converts IDs to an array parameter. */
  static String[] ids(Collection<TxId> transactions) {
    return transactions.stream().map(TxId::value).toArray(String[]::new);
  }

  /** Converts lock names to an array parameter. */
  static String[] escaped(Collection<String> locks) {
    return locks.stream().map(Columns::escaped).toArray(String[]::new);
  }
}
