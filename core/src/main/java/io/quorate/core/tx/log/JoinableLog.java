package io.quorate.core.tx.log;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/**
 * A log in a database, whose records can be written as part of the application's local transaction
 * there.
 */
public interface JoinableLog extends TransactionLog {

  /**
   * Adds the {@code BEGIN} record of a transaction within the caller's local transaction: it exists
   * if, and only if, that commits. Not fenced; the coordinator that holds the log starts the
   * transaction.
   *
   * @param callersTransaction in a transaction, to the database that holds this log; neither
   *     committed nor rolled back here
   * @param begin a {@link LogRecord.Kind#BEGIN} with a {@code due} and without locks
   * @throws SequenceConflictException when the transaction exists; the caller's transaction is
   *     still usable
   * @throws IllegalArgumentException for another kind of record, or a connection that is not in a
   *     transaction
   * @throws SQLException when a statement fails; the caller's transaction is to be rolled back
   */
  void append(Connection callersTransaction, LogRecord begin)
      throws SQLException, SequenceConflictException;

  /**
   * The same for a first record that decides something: fenced like any other append. Until the
   * local transaction ends, no newer epoch can be acquired; so commit it or roll it back at once.
   *
   * @param coordinatorsTransaction in a transaction, to the database that holds this log; neither
   *     committed nor rolled back here. Its commit waits for the disk, whatever it was set to
   * @param epoch the newest
   * @throws FencedException {@code epoch} is not the newest; the local transaction is to be rolled
   *     back
   */
  void append(Connection coordinatorsTransaction, Epoch epoch, LogRecord begin)
      throws SQLException, FencedException, SequenceConflictException;

  /**
   * As {@link #append(Connection, LogRecord)}, in a transaction of its own: for a process that does
   * not hold the log.
   *
   * @throws SequenceConflictException when the transaction exists, perhaps by this very call
   * @throws IndeterminateException when it is not known whether the record was written
   */
  default void submit(LogRecord begin) throws SequenceConflictException {
    throw new UnsupportedOperationException(getClass().getSimpleName() + " takes no submissions");
  }

  /**
   * As {@link #read}, as the caller's local transaction sees it, and without a second connection.
   */
  default List<LogRecord> readWithin(Connection callersTransaction, TxId tx) throws SQLException {
    return read(tx);
  }

  /** Whether this log takes its connections from that pool. */
  default boolean borrowsFrom(DataSource pool) {
    return false;
  }
}
