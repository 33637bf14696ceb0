package io.quorate.core.tx.log.jdbc;

import static java.util.stream.Collectors.joining;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TxHead;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What is read from the tables, and what {@code purge} removes. */
final class HeadQueries {
  private final String shard;
  private final TableNames names;
  private final HeadRows rows;
  private final String records;
  private final String head;
  private final String due;
  private final String ended;
  private final String lastSequences;

  HeadQueries(String shard, TableNames names) {
    this.shard = shard;
    this.names = names;
    this.rows = new HeadRows(shard);
    String heads = "select " + HeadRows.COLUMNS + " from " + names.head() + " where shard = ? and ";
    records =
        "select seq, kind, forced, due, locks, body from "
            + names.log()
            + " where shard = ? and tx = ? order by seq";
    head = heads + "tx = ?";
    // held is 0 where a time counts, so one predicate covers both; a shard has one reader of what
    // is due, the holder of its epoch, so nothing is locked or skipped here.
    due =
        heads
            + "status = 0 and due <= ? and held < ? order by due, tx "
            + names.dialect().limit("?");
    // Locked: of two that purge at once, the later one must not delete what has been forgotten by
    // the other and begun again under the same id.
    ended =
        "select tx from "
            + names.dialect().indexed(names.head(), "head_ended")
            + " where shard = ? and status = 2 and changed < ? order by changed "
            + names.dialect().limit("?")
            + names.dialect().forPurge();
    lastSequences =
        "select (select seq from "
            + names.head()
            + " where shard = ? and tx = ?), (select max(seq) from "
            + names.log()
            + " where shard = ? and tx = ?)";
  }

  /**
   * The records of a transaction.
   *
   * @throws LogDamagedException when one is missing or is invalid
   */
  List<LogRecord> read(Connection connection, TxId tx) throws SQLException {
    List<LogRecord> all = new ArrayList<>();
    Statements.forEach(connection, records, row -> addRecord(all, tx, row), shard, tx.value());
    return List.copyOf(all);
  }

  /** Returns the histories of those transactions whose records are intact. */
  Map<TxId, List<LogRecord>> readAll(Connection connection, Collection<TxId> transactions)
      throws SQLException {
    List<Object> parameters = new ArrayList<>();
    String sql =
        "select seq, kind, forced, due, locks, body, tx from "
            + names.log()
            + where(LogTables.ids(transactions), parameters)
            + " order by tx, seq";
    Map<TxId, List<LogRecord>> histories = new HashMap<>();
    Set<TxId> damaged = new HashSet<>();
    Statements.RowHandler collect =
        row -> {
          TxId tx = new TxId(row.getString(7));
          try {
            addRecord(histories.computeIfAbsent(tx, first -> new ArrayList<>()), tx, row);
          } catch (LogDamagedException reportedByRead) {
            damaged.add(tx);
          }
        };
    Statements.forEach(connection, sql, collect, parameters.toArray());
    histories.keySet().removeAll(damaged);
    return histories;
  }

  Map<TxId, Integer> lastSequences(Connection connection, Collection<TxId> transactions)
      throws SQLException {
    Map<TxId, Integer> found = new HashMap<>();
    List<Object> parameters = new ArrayList<>();
    String sql =
        "select tx, seq from " + names.head() + where(LogTables.ids(transactions), parameters);
    Statements.forEach(
        connection,
        sql,
        row -> found.put(new TxId(row.getString(1)), row.getInt(2)),
        parameters.toArray());
    return found;
  }

  private void addRecord(List<LogRecord> history, TxId tx, ResultSet row) throws SQLException {
    int seq = row.getInt(1);
    if (seq != history.size()) {
      throw LogDamagedException.missing(shard, tx, history.size(), seq);
    }
    history.add(record(tx, seq, row));
  }

  private LogRecord record(TxId tx, int seq, ResultSet row) throws SQLException {
    RowLocation place = RowLocation.record(shard, tx.value(), seq);
    LogRecord.Kind kind = place.read("kind", row.getInt(2), Columns::kind);
    LogRecord.Force force = row.getBoolean(3) ? LogRecord.Force.FORCED : LogRecord.Force.LAZY;
    @Nullable BigDecimal seconds = row.getBigDecimal(4);
    @Nullable Instant at = seconds == null ? null : place.read("due", seconds, Columns::instant);
    Set<String> locks = place.read("locks", row.getString(5), Columns::locks);
    byte[] body = row.getBytes(6);
    return place.read("kind", kind, k -> new LogRecord(tx, seq, k, force, at, locks, body));
  }

  /**
   * Where a transaction stands.
   *
   * @throws LogDamagedException when a value of the row is invalid
   */
  Optional<TxHead> head(Connection connection, TxId tx) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(head)) {
      select.setString(1, shard);
      select.setString(2, tx.value());
      try (ResultSet row = select.executeQuery()) {
        return row.next() ? Optional.of(rows.head(row)) : Optional.empty();
      }
    }
  }

  /** What is due; invalid rows are left out and reported. */
  List<TxHead> due(Connection connection, long epoch, Instant now, int limit) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(due)) {
      select.setString(1, shard);
      select.setBigDecimal(2, Columns.seconds(now));
      select.setLong(3, epoch);
      return rows.readable(select, 4, limit);
    }
  }

  /** The transactions in a status; invalid rows are left out and reported. */
  List<TxHead> list(
      Connection connection, Set<TxHead.Status> statuses, @Nullable TxId after, int limit)
      throws SQLException {
    // Literals, not parameters: PostgreSQL matches its partial indexes against them.
    String codes =
        statuses.stream()
            .map(s -> Integer.toString(Columns.code(s)))
            .sorted()
            .collect(joining(","));
    String sql =
        "select "
            + HeadRows.COLUMNS
            + " from "
            + names
                .dialect()
                .indexed(
                    names.head(),
                    statuses.size() > 1 && statuses.contains(TxHead.Status.ENDED)
                        ? "primary"
                        : "head_status")
            + " where shard = ? and tx > ? and status in ("
            + codes
            + ") order by tx "
            + names.dialect().limit("?");
    try (PreparedStatement select = connection.prepareStatement(sql)) {
      select.setString(1, shard);
      select.setString(2, after == null ? "" : after.value());
      return rows.readable(select, 3, limit);
    }
  }

  /** How head and records of a transaction are inconsistent; empty where they are consistent. */
  Optional<LogDamagedException> disagreement(Connection connection, TxId tx) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(lastSequences)) {
      select.setString(1, shard);
      select.setString(2, tx.value());
      select.setString(3, shard);
      select.setString(4, tx.value());
      try (ResultSet row = select.executeQuery()) {
        row.next();
        long stands = orNone(row, 1);
        long last = orNone(row, 2);
        return stands == last
            ? Optional.empty()
            : Optional.of(LogDamagedException.disagree(shard, tx, stands, last));
      }
    }
  }

  private static long orNone(ResultSet row, int column) throws SQLException {
    long seq = row.getLong(column);
    return row.wasNull() ? -1 : seq;
  }

  /** Forgets at most {@code limit} transactions that ended before {@code before}. */
  int purge(Connection connection, Instant before, int limit) throws SQLException {
    List<String> gone = new ArrayList<>();
    try (PreparedStatement select = connection.prepareStatement(ended)) {
      select.setString(1, shard);
      select.setBigDecimal(2, Columns.seconds(before));
      select.setInt(3, limit);
      try (ResultSet row = select.executeQuery()) {
        while (row.next()) {
          gone.add(row.getString(1));
        }
      }
    }
    if (!gone.isEmpty()) {
      for (String table : names.dialect().purgedWithHead(names)) {
        delete(connection, table, gone);
      }
      delete(connection, names.head(), gone);
    }
    return gone.size();
  }

  private void delete(Connection connection, String table, List<String> transactions)
      throws SQLException {
    List<Object> parameters = new ArrayList<>();
    String sql =
        names.dialect().deleteFrom(table, "primary")
            + where(transactions.toArray(String[]::new), parameters);
    Statements.update(connection, sql, parameters.toArray());
  }

  private String where(String[] ids, List<Object> parameters) {
    parameters.add(shard);
    return " where shard = ? and " + names.dialect().oneOf("tx", ids, parameters);
  }
}
