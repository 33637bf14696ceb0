package io.quorate.core.tx.log.jdbc;

import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.sql.SqlFailures;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes a BEGIN into a transaction of the application. */
final class JoinedBegin {
  private final String shard;
  private final TableNames names;

  private final String insertHead;
  private final String insertRecord;

  JoinedBegin(String shard, TableNames names) {
    this.shard = shard;
    this.names = names;

    String columns = " (shard, tx, seq, status, due, held, epoch, started, changed) ";
    insertHead =
        names
            .dialect()
            .insertIfAbsent(
                "insert into " + names.head() + columns + "values (?, ?, 0, 0, ?, ?, ?, ?, ?)",
                "shard, tx");
    insertRecord =
        "insert into "
            + names.log()
            + " (shard, tx, seq, kind, forced, due, epoch, body) values (?, ?, 0, ?, ?, ?, ?, ?)";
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
   * Inserts the head, the first record and its tags.
   *
   * @param owner the number of the replica that continues the transaction, which is also its
   *     fencing token; 0 for none
   */
  void insert(Connection connection, LogRecord begin, long owner, Instant now)
      throws SQLException, SequenceConflictException {
    // A failed insert would lock the head against its coordinator until the application commits.
    if (names.dialect().defaultsToSnapshots()
        && Statements.exists(
            connection,
            "select 1 from " + names.head() + " where shard = ? and tx = ?",
            shard,
            begin.tx().value())) {
      throw SequenceConflictException.begun(begin.tx());
    }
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

    List<Object> values =
        List.of(
            shard,
            begin.tx().value(),
            Columns.code(LogRecord.Kind.BEGIN),
            begin.force() == LogRecord.Force.FORCED,
            dueSeconds,
            owner,
            begin.body());
    names.dialect().insertBegin(connection, insertRecord, values, TagRows.of(begin), shard, names);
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
