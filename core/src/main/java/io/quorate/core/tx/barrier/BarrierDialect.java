package io.quorate.core.tx.barrier;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** What differs between databases. {@code %s} is the table. */
enum BarrierDialect {
  /**
   * At READ COMMITTED a plain read finds the newest mark, and needs no lock that all would share;
   * above, a locking read finds it or fails on a stale snapshot.
   */
  POSTGRESQL(
      "postgresql.sql",
      "insert into %s (tx, branch, state, epoch, started) values (?, ?, ?, ?, ?)"
          + " on conflict (tx, branch) do nothing",
      "select mark from %s_mark where id = 1 for share",
      "select extract(epoch from clock_timestamp())",
      "delete from %1$s where (tx, branch) in (select tx, branch from %1$s where started < ?"
          + " order by started limit ? for update skip locked)"),

  /** A duplicate key fails the statement alone, not the transaction. */
  H2(
      "h2.sql",
      "insert into %s (tx, branch, state, epoch, started) values (?, ?, ?, ?, ?)",
      "select mark from %s_mark where id = 1 for update",
      "select extract(epoch from current_timestamp)",
      "delete from %s where started < ? fetch first ? rows only"),

  /**
   * MySQL and MariaDB. A locking read finds the newest mark at every level. The insert locks an
   * existing row exclusively, where {@code insert ignore} would share it and let duplicate calls
   * deadlock. It changes that row, so that its count is 2 whatever the driver's settings.
   */
  INNODB(
      "mariadb.sql",
      "insert into %s (tx, branch, state, epoch, started) values (?, ?, ?, ?, ?)"
          + " on duplicate key update at = at + interval 1 microsecond",
      "select mark from %s_mark where id = 1 lock in share mode",
      "select unix_timestamp()",
      "delete from %s where started < ? and tx = ? and branch = ?");

  /** What PostgreSQL says where {@link #thenCommit} has not changed one row: a division by zero. */
  static final String NOT_ONE = "22012";

  private final String schema;
  private final String insert;
  private final String mark;
  private final String now;
  private final String delete;

  BarrierDialect(String schema, String insert, String mark, String now, String delete) {
    this.schema = schema;
    this.insert = insert;
    this.mark = mark;
    this.now = now;
    this.delete = delete;
  }

  /** Returns whether an update of a missing row or a range blocks inserts of neighbouring keys. */
  boolean locksGaps() {
    return this == INNODB;
  }

  /** The resource with the tables. */
  String schema() {
    return schema;
  }

  /**
   * Reads the mark as {@link #mark} does, in the same round trip as the insert before it, and
   * whether that is the newest; {@code null} where the driver takes one statement at a time.
   */
  @Nullable String insertAndMark(String table) {
    return this == POSTGRESQL
        ? insert(table)
            + "; select mark, current_setting('transaction_isolation') = 'read committed' from "
            + table
            + "_mark where id = 1"
        : null;
  }

  /** For PostgreSQL: commits if an update changes one row, and fails otherwise. */
  static String thenCommit(String update) {
    return "with changed as (" + update + " returning 1) select 1 / count(*) from changed; commit";
  }

  /** Inserts a branch's row, and does nothing (or fails with a duplicate key) if there is one. */
  String insert(String table) {
    return insert.formatted(table);
  }

  /** Reads the database's time, in seconds since 1970. */
  String now() {
    return now;
  }

  /**
   * Deletes old rows: parameters are the mark and the limit, or one key if it {@link #locksGaps}.
   */
  String delete(String table) {
    return delete.formatted(table);
  }

  /**
   * Reads the newest committed mark, whatever the snapshot of the transaction, or fails as a
   * serialization failure. H2 has no shared row lock, so that at READ COMMITTED, where each
   * statement has a snapshot of its own, a plain read does without stopping all others.
   */
  String mark(String table, Connection connection) throws SQLException {
    if (this == H2
        && connection.getTransactionIsolation() <= Connection.TRANSACTION_READ_COMMITTED) {
      return "select mark from " + table + "_mark where id = 1";
    }
    return mark.formatted(table);
  }
}
