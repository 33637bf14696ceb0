package io.quorate.core.internal.jdbc.query;

import io.quorate.core.internal.jdbc.sql.Columns;
import io.quorate.core.internal.jdbc.sql.JdbcLoggers;
import io.quorate.core.internal.jdbc.sql.RowLocation;
import io.quorate.core.internal.jdbc.sql.Statements;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.jdbc.LogDamagedException;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.slf4j.Logger;

/**
 * Maps rows to {@link TxHead}s. Listings skip corrupt rows and log each once, so that one corrupt
 * row does not hide all other transactions.
 */
final class HeadRows {
  private static final Logger LOG = JdbcLoggers.named("HeadRows");

  /** The columns that {@link #head} expects, in order. */
  static final String COLUMNS = "tx, seq, status, due, held, epoch, started, changed";

  /** The maximum number of corrupt rows whose log messages are deduplicated. */
  private static final int REPORTED_MAX = 1000;

  private final String shard;
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  HeadRows(String shard) {
    this.shard = shard;
  }

  /**
   * The head in the current row.
   *
   * @throws LogDamagedException when a value is invalid
   */
  TxHead head(ResultSet row) throws SQLException {
    String id = row.getString(1);
    RowLocation location = RowLocation.transaction(shard, id);
    TxId tx = location.read("tx", id, TxId::new);
    BigDecimal seconds = row.getBigDecimal(4);
    Instant due = location.read("due", seconds, Columns::instant);
    return new TxHead(
        tx,
        row.getInt(2),
        location.read("status", row.getInt(3), Columns::status),
        row.getLong(5) <= 0 ? due : null,
        row.getLong(6),
        location.read("started", row.getBigDecimal(7), Columns::instant),
        location.read("changed", row.getBigDecimal(8), Columns::instant));
  }

  /**
   * Returns the first {@code limit} valid heads; fewer only if there are no more.
   *
   * @param query returns the statement for a row limit, and adds its parameters
   */
  List<TxHead> readable(
      Connection connection, int limit, BiFunction<Integer, List<Object>, String> query)
      throws SQLException {
    for (long rowLimit = limit; ; ) {
      List<Object> parameters = new ArrayList<>();
      String sql = query.apply((int) Math.min(Integer.MAX_VALUE, rowLimit), parameters);
      List<Optional<TxHead>> rows =
          Statements.query(connection, sql, this::validHead, parameters.toArray());
      List<TxHead> heads = rows.stream().flatMap(Optional::stream).limit(limit).toList();
      if (heads.size() == limit || rows.size() < rowLimit) {
        return heads;
      }
      // Corrupt rows have used up part of the limit, so the query is repeated with a larger one.
      rowLimit += limit - heads.size();
    }
  }

  Optional<TxHead> validHead(ResultSet row) throws SQLException {
    try {
      return Optional.of(head(row));
    } catch (LogDamagedException damaged) {
      report(row.getString(1), damaged);
      return Optional.empty();
    }
  }

  void report(String tx, LogDamagedException damaged) {
    if (reported.size() < REPORTED_MAX ? reported.add(tx) : !reported.contains(tx)) {
      LOG.error("transaction is damaged and left out: {}", damaged.getMessage());
    }
  }
}
