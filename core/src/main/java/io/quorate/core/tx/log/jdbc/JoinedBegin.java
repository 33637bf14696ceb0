package io.quorate.core.tx.log.jdbc;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.sql.SqlFailures;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes a BEGIN into a transaction of the application. */
final class JoinedBegin {
  private final String shard;
  private final TableNames names;
  private final JdbcDialect dialect;
  private final SessionTimeouts timeouts;
  private final String insertHead;
  private final String insertRecord;
  private final String holdEpoch;
  private final String holdMember;

  JoinedBegin(JdbcDialect dialect, String shard, TableNames names, SessionTimeouts timeouts) {
    this.shard = shard;
    this.names = names;
    this.dialect = dialect;
    this.timeouts = timeouts;
    String columns = " (shard, tx, seq, status, due, held, epoch, started, changed) ";
    insertHead =
        switch (dialect) {
          // A duplicate must not abort the application's transaction.
          case POSTGRESQL ->
              "insert into "
                  + names.head()
                  + columns
                  + "values (?, ?, 0, 0, ?, ?, ?, ?, ?) on conflict (shard, tx) do nothing";
          // In H2 a failed statement leaves its transaction alone.
          case H2 -> "insert into " + names.head() + columns + "values (?, ?, 0, 0, ?, ?, ?, ?, ?)";
        };
    insertRecord =
        "insert into "
            + names.log()
            + " (shard, tx, seq, kind, forced, due, epoch, body) values (?, ?, 0, ?, ?, ?, ?, ?)";
    holdMember =
        "select %s, %s where exists (%s)"
            .formatted(
                PostgresTables.IDLE_TIMEOUT, PostgresTables.SYNCHRONOUS, MemberTable.fence(names));
    // A key share conflicts with acquiring, which locks the row for update, and not with renewing:
    // at REPEATABLE READ a stronger lock fails if the lease was renewed since the snapshot.
    holdEpoch =
        dialect == JdbcDialect.POSTGRESQL
            ? "select number, %s, %s from %s where shard = ? for key share"
                .formatted(PostgresTables.IDLE_TIMEOUT, PostgresTables.SYNCHRONOUS, names.epoch())
            : "select number from " + names.epoch() + " where shard = ? for update";
  }

  /** Checks everything that can be known without the database. */
  static void requireJoinable(LogRecord begin) {
    if (begin.kind() != LogRecord.Kind.BEGIN) {
      throw new IllegalArgumentException(
          "begin: a " + begin.kind() + " (expected: BEGIN; all else is fenced by an epoch)");
    }
    if (begin.due() == null) {
      throw new IllegalArgumentException(
          "due: null (expected: a time; without a due time, no coordinator would ever"
              + " start it)");
    }
    if (!begin.locks().isEmpty()) {
      throw new IllegalArgumentException(
          "locks: "
              + begin.locks()
              + " (expected: none; others would wait for the application's commit. Take them with"
              + " the first step)");
    }
  }

  /**
   * Whether {@code epoch} is the newest, and stays it until the connection's transaction ends. Its
   * COMMIT then waits for the disk.
   */
  boolean holds(Connection connection, Epoch epoch) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(holdEpoch)) {
      int next = 1;
      if (dialect == JdbcDialect.POSTGRESQL) {
        select.setString(next++, Long.toString(timeouts.idleMillis()));
      }
      select.setString(next, shard);
      try (ResultSet row = select.executeQuery()) {
        return row.next()
            && row.getLong(1) == epoch.number()
            && epoch.number() != Epoch.NONE.number();
      }
    }
  }

  /** As {@link #holds(Connection, Epoch)}, for a replica. */
  boolean holds(Connection connection, Member member) throws SQLException {
    return Statements.exists(
        connection,
        holdMember,
        Long.toString(timeouts.idleMillis()),
        shard,
        member.groupName(),
        member.number(),
        member.identity());
  }

  /**
   * Inserts the head, the first record and its tags.
   *
   * @param owner the number of the replica that continues the transaction, which is also its
   *     fencing token; 0 for none
   */
  void insert(Connection connection, LogRecord begin, long owner, Instant now)
      throws SQLException, SequenceConflictException {
    @Nullable Instant due = begin.due();
    BigDecimal dueSeconds = Columns.seconds(due == null ? now : due);
    BigDecimal nowSeconds = Columns.seconds(now);
    try (PreparedStatement insert = connection.prepareStatement(insertHead)) {
      insert.setString(1, shard);
      insert.setString(2, begin.tx().value());
      insert.setBigDecimal(3, dueSeconds);
      insert.setLong(4, owner);
      insert.setLong(5, owner);
      insert.setBigDecimal(6, nowSeconds);
      insert.setBigDecimal(7, nowSeconds);
      if (insert.executeUpdate() == 0) {
        throw SequenceConflictException.begun(begin.tx());
      }
    } catch (SQLException failure) {
      if (SqlFailures.of(failure) == SqlFailures.DUPLICATE) {
        throw SequenceConflictException.begun(begin.tx());
      }
      throw failure;
    }
    TagRows tags = TagRows.of(begin);
    List<Object> values =
        new ArrayList<>(
            List.of(
                shard,
                begin.tx().value(),
                Columns.code(LogRecord.Kind.BEGIN),
                begin.force() == LogRecord.Force.FORCED,
                dueSeconds,
                owner,
                begin.body()));
    if (tags.isEmpty() || dialect == JdbcDialect.H2) {
      Statements.update(connection, insertRecord, values.toArray());
      tags.insert(connection, shard, names);
    } else {
      values.addAll(tags.parameters());
      String sql =
          "with written as ("
              + insertRecord
              + " returning shard) "
              + TagRows.after("written", names);
      Statements.update(connection, sql, values.toArray());
    }
  }

  /** As {@link #insert}; false where the id is in use. */
  boolean tryInsert(Connection connection, LogRecord begin, Instant now) throws SQLException {
    try {
      insert(connection, begin, 0, now);
      return true;
    } catch (SequenceConflictException exists) {
      return false;
    }
  }
}
