package io.quorate.core.internal.jdbc.postgres;

import io.quorate.core.internal.jdbc.dialect.TableNames;
import io.quorate.core.internal.jdbc.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

/** Stores the random identity of a shard on PostgreSQL, if the table exists and is accessible. */
record IdentityTable(String shard, TableNames names) {
  /** Returns the shard's identity, generating one if necessary; empty if it cannot be stored. */
  String readOrCreate(Connection connection) throws SQLException {
    if (!isAllowed(connection, "select")) {
      return "";
    }
    String stored = read(connection);
    if (!stored.isEmpty() || !isAllowed(connection, "insert")) {
      return stored;
    }
    // The explicit conflict target makes the insert fail while a dump is being restored, because
    // the restore creates the primary key last. A new identity would collide with the restored
    // one.
    String insert =
        "insert into "
            + names.identity()
            + " (shard, id) values (?, ?) on conflict (shard) do nothing";
    new PipelinedTransaction(PostgresReplicas.SETTINGS, insert)
        .run(connection, List.of(shard, UUID.randomUUID().toString()));
    return read(connection);
  }

  private String read(Connection connection) throws SQLException {
    String sql = "select id from " + names.identity() + " where shard = ?";
    return Statements.query(connection, sql, row -> row.getString(1), shard).stream()
        .findAny()
        .orElse("");
  }

  private boolean isAllowed(Connection connection, String privilege) throws SQLException {
    return Statements.exists(
        connection,
        "select 1 where has_table_privilege(to_regclass(?), ?::text)",
        names.identity(),
        privilege);
  }
}
