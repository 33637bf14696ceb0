package io.quorate.core.internal.jdbc.h2;

import io.quorate.core.internal.jdbc.dialect.Dialect;
import io.quorate.core.internal.jdbc.dialect.LogTables;
import io.quorate.core.internal.jdbc.dialect.ReplicaTables;
import io.quorate.core.internal.jdbc.dialect.SessionTimeouts;
import io.quorate.core.internal.jdbc.dialect.TableNames;
import io.quorate.core.internal.jdbc.sql.Statements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;

/** H2 2.2 or later, embedded or as a server. The user needs ADMIN for {@code CHECKPOINT SYNC}. */
public final class H2Dialect implements Dialect {
  private H2Dialect() {}

  /** Returns the dialect, unless the database's mode is unsupported. */
  public static Dialect of(Connection connection) throws SQLException {
    if (Statements.exists(connection, "select 1 where '' is null")) {
      throw new IllegalArgumentException(
          "dataSource: H2 in the mode Oracle (expected: a mode that can store an empty string)");
    }
    return new H2Dialect();
  }

  @Override
  public String schema() {
    return "h2.sql";
  }

  @Override
  public List<String> features() {
    return List.of("signals", "search");
  }

  @Override
  public String qualifier(Connection connection, String table) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("select * from " + table + " where false")) {
      return TableNames.quoted(
          row.getMetaData().getCatalogName(1), row.getMetaData().getSchemaName(1));
    }
  }

  @Override
  public LogTables tables(String shard, TableNames names, SessionTimeouts timeouts) {
    return new H2Tables(shard, names);
  }

  @Override
  public Optional<ReplicaTables> replicas(String shard, TableNames names) {
    return Optional.empty();
  }

  @Override
  public String now() {
    return "select extract(epoch from current_timestamp)";
  }

  @Override
  public String location() {
    return "select database_path(), current_catalog";
  }

  @Override
  public String server() {
    return "''";
  }

  @Override
  public boolean canBeRestored() {
    return false;
  }

  @Override
  public String identity(Connection connection, String shard, TableNames names) {
    return "";
  }

  @Override
  public String bodyStart(int bytes) {
    return "cast(body as varbinary(" + bytes + "))";
  }
}
