package io.quorate.core.tx.barrier;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;

/**
 * Sends a whole transaction, a branch's row and its work, as one message to PostgreSQL, which skips
 * all statements after a failed one. A statement that does not change exactly one row is made to
 * fail, by a division by zero: the server has no cheaper way to fail on a condition.
 *
 * <p>Fewer statements are faster. A confirm or cancel updates its row in the same statement as its
 * first change, and where that is the only one, it needs no BEGIN and COMMIT. A try inserts its row
 * first: that may wait for another call, and only a new statement sees the mark as it is after the
 * wait. At READ COMMITTED it sees it; at higher levels it fails.
 */
final class SingleRoundTrip {
  private static final int ROW_VALUES = 6;
  private static final int END_VALUES = 5;

  private final String insert;
  private final String begun;
  private final String confirm;
  private final String cancel;

  SingleRoundTrip(String table) {
    insert =
        "insert into %s (tx, branch, state, epoch, started, try_result) values (?, ?, ?, ?, ?, ?)"
            .formatted(table);
    begun =
        "exists (select from %s_mark where id = 1 and mark <= ? and current_setting('transaction_isolation') = 'read committed')"
            .formatted(table);
    confirm = end(table, BranchRow.CONFIRMED);
    cancel = end(table, BranchRow.CANCELLED);
  }

  private static String end(String table, int state) {
    return String.format(
        Locale.ROOT,
        "with quorate_row as (update %s set state = %d, epoch = ?, end_result = ? where tx = ? and"
            + " branch = ? and state = %d and epoch <= ? returning 1)",
        table,
        state,
        BranchRow.TRIED);
  }

  /**
   * Writes the row, does the work and commits.
   *
   * @param connection with autocommit on
   * @throws SQLException nothing was done, unless the connection was lost
   */
  void commit(Connection connection, BranchRef ref, SqlChanges work) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql(ref.phase(), work.all()))) {
      if (ref.phase() == Phase.TRY) {
        BranchRows.bind(statement, ref, BranchRow.TRIED);
        statement.setBytes(ROW_VALUES, work.answer());
        bindTry(statement, ref, work.all());
      } else {
        statement.setLong(1, ref.epoch().number());
        statement.setBytes(2, work.answer());
        statement.setString(3, ref.tx().value());
        statement.setString(4, ref.branch());
        statement.setLong(END_VALUES, ref.epoch().number());
        int unused = bind(statement, END_VALUES + 1, work.all());
      }
      boolean unused = statement.execute();
    }
  }

  /** The mark is checked together with the first change, or alone. */
  private static void bindTry(
      PreparedStatement statement, BranchRef ref, List<SqlChanges.Change> changes)
      throws SQLException {
    int first = Math.min(1, changes.size());
    int next = bind(statement, ROW_VALUES + 1, changes.subList(0, first));
    statement.setLong(next, BranchRows.micros(ref.startedAt()));
    int unused = bind(statement, next + 1, changes.subList(first, changes.size()));
  }

  private static int bind(PreparedStatement statement, int from, List<SqlChanges.Change> changes)
      throws SQLException {
    int next = from;
    for (SqlChanges.Change change : changes) {
      next = change.bind(statement, next);
    }
    return next;
  }

  private String sql(Phase phase, List<SqlChanges.Change> changes) {
    boolean isOneStatement = phase != Phase.TRY && changes.size() <= 1;
    StringBuilder sql = new StringBuilder(1024).append(isOneStatement ? "" : "begin; ");
    switch (phase) {
      case TRY -> sql.append(insert).append("; ");
      case CONFIRM -> sql.append(confirm);
      case CANCEL -> sql.append(cancel);
    }
    String row = phase == Phase.TRY ? begun : "(select count(*) from quorate_row) = 1";
    if (changes.isEmpty()) {
      sql.append(" select 1 / (").append(row).append(")::int");
    }
    for (int i = 0; i < changes.size(); i++) {
      boolean isJoined = i == 0 && phase != Phase.TRY;
      // On a line of its own: the statement may end in a comment.
      sql.append(isJoined ? ", " : i == 0 ? "with " : "; with ")
          .append("quorate_work as (")
          .append(changes.get(i).sql())
          .append("\n returning 1) select 1 / (")
          .append(i == 0 ? row + " and " : "")
          .append("(select count(*) from quorate_work) = 1)::int");
    }
    return sql.append(isOneStatement ? "" : "; commit").toString();
  }
}
