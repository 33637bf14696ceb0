package io.quorate.core.internal.jdbc.outbox;

import io.quorate.core.internal.jdbc.batch.Member;
import io.quorate.core.internal.jdbc.connection.Database;
import io.quorate.core.internal.jdbc.dialect.LogTables;
import io.quorate.core.internal.jdbc.dialect.TableNames;
import io.quorate.core.internal.jdbc.ownership.LeaseHolders;
import io.quorate.core.internal.jdbc.ownership.RewindGuard;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.SequenceConflictException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Implements the writes of {@link JoinableLog}. They bypass the append queue, and insert a first
 * record either within the caller's local transaction or in one of their own. Thread-safe.
 */
public final class Outbox {
  private final JoinedBegin joinedBegin;
  private final TableNames names;
  private final Database database;
  private final LogTables tables;
  private final LeaseHolders holders;
  private final JoinGuard joinGuard;
  private final RewindGuard guard;
  private final InstantSource clock;

  public Outbox(
      String shard,
      TableNames names,
      Database database,
      LogTables tables,
      LeaseHolders holders,
      JoinGuard joinGuard,
      RewindGuard guard,
      InstantSource clock) {
    this.names = names;
    this.database = database;
    this.tables = tables;
    this.holders = holders;
    this.joinGuard = joinGuard;
    this.guard = guard;
    this.clock = clock;
    this.joinedBegin = new JoinedBegin(shard, names);
  }

  /**
   * Writes a transaction's first record for an application. The record contains no commit or
   * rollback decision, so it needs no fencing.
   */
  public void append(Connection callersTransaction, LogRecord begin)
      throws SQLException, SequenceConflictException {
    requireJoinable(callersTransaction, begin);
    joinGuard.require(callersTransaction);
    joinedBegin.insert(callersTransaction, begin, 0, clock.instant());
  }

  /** Writes a coordinator's decision, and blocks takeovers until its local transaction ends. */
  public void append(Connection coordinatorsTransaction, Epoch epoch, LogRecord begin)
      throws SQLException, FencedException, SequenceConflictException {
    requireJoinable(coordinatorsTransaction, begin);

    // Read before the epoch row is locked, because the clock may need to update its ceiling in
    // that row.
    Instant now = clock.instant();
    Member member = holders.memberOf(epoch);
    boolean holds =
        member == null
            ? epoch.number() != Epoch.NONE.number() && tables.holds(coordinatorsTransaction, epoch)
            : tables.holds(coordinatorsTransaction, member);
    if (!holds) {
      throw holders.fenced(epoch);
    }
    joinedBegin.insert(coordinatorsTransaction, begin, member == null ? 0 : member.number(), now);
  }

  /** Commits a transaction's first record on one of the log's own connections. */
  public void submit(LogRecord begin) throws SequenceConflictException {
    JoinedBegin.requireJoinable(begin);
    names.dialect().requireStorable(begin.body());
    Instant now = clock.instant();
    try {
      if (!database.submit("submit", connection -> joinedBegin.tryInsert(connection, begin, now))) {
        throw SequenceConflictException.begun(begin.tx());
      }
      guard.detector().onDurable(begin.tx(), 0);
    } catch (LogUnavailableException outage) {
      throw new IndeterminateException(String.valueOf(outage.getMessage()), outage);
    }
  }

  private void requireJoinable(Connection transaction, LogRecord begin) throws SQLException {
    JoinedBegin.requireJoinable(begin);
    names.dialect().requireStorable(begin.body());
    if (transaction.getAutoCommit()) {
      throw new IllegalArgumentException(
          "callersTransaction: autocommit is on, so there is no transaction to join;"
              + " call setAutoCommit(false) first");
    }
  }
}
