package io.quorate.core.internal.jdbc.query;

import io.quorate.core.internal.jdbc.dialect.Dialect;
import io.quorate.core.internal.jdbc.dialect.TableNames;
import io.quorate.core.internal.jdbc.sql.Columns;
import io.quorate.core.internal.jdbc.sql.Statements;
import io.quorate.core.internal.tx.log.SearchCriteria.Position;
import io.quorate.core.internal.tx.stored.StoredEnd;
import io.quorate.core.tx.log.LogRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The SQL that narrows the matches of a {@link SearchPlan} to undone sagas. No index holds the
 * outcome, so the database tests the last record of each match. That test can pass for other
 * transactions too, and {@link StoredEnd} then decides.
 */
record UndoneFilter(String shard, TableNames names) {

  /** The number of transactions that one statement tests, well within its timeout. */
  static final int TESTED_MAX = 10_000;

  private static final int END = Columns.code(LogRecord.Kind.END);

  /** Returns the first of these transactions that may be undone sagas, in the same order. */
  List<Position> candidates(Connection connection, List<Position> matches, int limit)
      throws SQLException {
    Dialect dialect = names.dialect();
    List<Object> parameters = new ArrayList<>();
    String ids =
        dialect.numbered("c", "tx", matches.stream().map(Position::tx).toList(), parameters);
    Collections.addAll(parameters, StoredEnd.undoneFact(), StoredEnd.undoneFact(), shard, limit);
    // The two bytes of the fact end the body, or precede its time.
    String sql =
        """
        select n from %s where %s and (select kind = %s and (octet_length(body) = %s
            or substr(body, greatest(1, octet_length(body) - 1), 2) = ?
            or substr(body, greatest(1, octet_length(body) - 1 - %s), 2) = ?)
          from %s p where p.shard = ? and p.tx = c.tx order by seq desc %s) order by n %s
        """
            .formatted(
                ids,
                dialect.anyTransaction(),
                END,
                StoredEnd.EMPTY_BYTES,
                StoredEnd.TIME_BYTES,
                names.log(),
                dialect.limit(1),
                dialect.limit("?"));
    return Statements.query(
        connection, sql, row -> matches.get(row.getInt(1) - 1), parameters.toArray());
  }

  /** Returns a subquery for this part of the {@code END} record of the head {@code h}, or null. */
  String endRecord(String body) {
    return "(select %s from %s l where l.shard = h.shard and l.tx = h.tx and l.seq = h.seq and kind = %s)"
        .formatted(body, names.log(), END);
  }
}
