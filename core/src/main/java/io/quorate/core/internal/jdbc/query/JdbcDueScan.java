package io.quorate.core.internal.jdbc.query;

import io.quorate.core.internal.jdbc.connection.Database;
import io.quorate.core.internal.jdbc.dialect.Dialect;
import io.quorate.core.internal.jdbc.sql.Columns;
import io.quorate.core.internal.tx.DueScan;
import io.quorate.core.internal.tx.Membership;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Pages through the due transactions that no coordinator owns, using the index on their due time.
 *
 * @param isUnowned an SQL condition on the column {@code held}, which stores a transaction's owner
 * @param parameter the value of that condition's only parameter
 */
public record JdbcDueScan(
    Database database, VersionedHeads heads, String isUnowned, Object parameter)
    implements DueScan {

  @Override
  public Page from(Position first, Instant now, int limit) {
    List<Object> values = new ArrayList<>(List.of(parameter, Columns.seconds(now)));
    return page(
        "and " + heads.names().dialect().dueFrom(first, values) + " order by due, tx ",
        values,
        limit);
  }

  @Override
  public Page latest(Instant now, int limit) {
    return page("order by due desc, tx desc ", List.of(parameter, Columns.seconds(now)), limit);
  }

  private Page page(String range, List<Object> values, int limit) {
    Dialect dialect = heads.names().dialect();
    String condition =
        "status = 0 and " + isUnowned + " and due <= ? " + range + dialect.limit(limit);
    List<VersionedHeads.Row> rows =
        database.submit(
            "due",
            connection -> {
              dialect.beginIndexScan(connection);
              return heads.query(connection, "head_due", condition, values);
            });
    TreeMap<Position, Membership.Candidate> due = new TreeMap<>();
    rows.forEach(row -> row.candidate().ifPresent(candidate -> due.put(position(row), candidate)));
    return new Page(due, rows.size() < limit ? null : position(rows.getLast()));
  }

  private static Position position(VersionedHeads.Row row) {
    return new Position(row.due(), row.tx());
  }
}
