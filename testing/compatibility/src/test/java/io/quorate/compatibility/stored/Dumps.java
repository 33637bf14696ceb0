package io.quorate.compatibility.stored;

import static io.quorate.compatibility.stored.Sql.column;
import static io.quorate.compatibility.stored.Sql.execute;

import io.quorate.harness.MySql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import javax.sql.DataSource;

/**
 * Converts databases to SQL scripts and back. The servers of the tests come without their dump
 * tools.
 */
final class Dumps {
  private Dumps() {}

  /** Makes PostgreSQL record the statements that change the schema, for {@link #ofPostgres}. */
  static void recordSchema(DataSource postgres) throws SQLException {
    execute(
        postgres,
        """
        create schema dump;
        create table dump.ddl (id serial, query text);
        create function dump.record() returns event_trigger language plpgsql
          as 'begin insert into dump.ddl (query) values (current_query()); end';
        create event trigger record on ddl_command_end execute function dump.record();
        """);
  }

  /**
   * Returns the schema, the rows and the prepared transactions, or nothing without a table. It
   * commits the prepared transactions to see their rows, so these may only insert.
   */
  static List<String> ofPostgres(DataSource postgres) throws SQLException {
    String schema =
        """
        select trim(e' \\n' from replace(query, 'index concurrently', 'index')) || ';'
        from dump.ddl group by query order by min(id)\
        """;
    String sequences =
        """
        select format('select setval(%L, %s);', sequencename, last_value) from pg_sequences
        where schemaname = 'public' and last_value is not null\
        """;
    String prepared =
        "select gid from pg_prepared_xacts where database = current_database() order by 1";
    List<String> script = new ArrayList<>(column(postgres, schema));
    script.addAll(postgresRows(postgres));
    script.addAll(column(postgres, sequences));
    for (String name : column(postgres, prepared)) {
      execute(postgres, "commit prepared '" + name + "'");
      List<String> added = postgresRows(postgres);
      added.removeAll(script);
      script.add("begin;");
      script.addAll(added);
      script.add("prepare transaction '" + name + "';");
    }
    return script;
  }

  private static List<String> postgresRows(DataSource postgres) throws SQLException {
    List<String> rows = new ArrayList<>();
    for (String table :
        column(
            postgres, "select tablename from pg_tables where schemaname = 'public' order by 1")) {
      rows.addAll(inserts(postgres, table, table + " overriding system value", "'\\x%s'"));
    }
    return rows;
  }

  /** Returns the schema and the rows, or nothing without a table. */
  static List<String> ofMySql(DataSource mysql) throws SQLException {
    List<String> script = new ArrayList<>();
    for (String table : column(mysql, "show tables")) {
      script.add(Sql.rows(mysql, "show create table " + table).getFirst().get(1) + ";");
      // MySQL reads a backslash in a string as an escape.
      inserts(mysql, table, table, "x'%s'").forEach(row -> script.add(row.replace("\\", "\\\\")));
    }
    return script;
  }

  private static List<String> inserts(
      DataSource source, String table, String target, String binaryLiteral) throws SQLException {
    List<String> inserts = new ArrayList<>();
    try (Connection connection = source.getConnection();
        ResultSet row = connection.createStatement().executeQuery("select * from " + table)) {
      Set<Integer> generated = generatedColumns(connection, table);
      while (row.next()) {
        var values = new StringJoiner(", ", "insert into " + target + " values (", ");");
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
          values.add(
              generated.contains(i)
                  ? "default"
                  : switch (row.getObject(i)) {
                    case null -> "null";
                    case byte[] bytes -> binaryLiteral.formatted(HexFormat.of().formatHex(bytes));
                    default -> "'" + row.getString(i).replace("'", "''") + "'";
                  });
        }
        inserts.add(values.toString());
      }
    }
    return inserts;
  }

  private static Set<Integer> generatedColumns(Connection connection, String table)
      throws SQLException {
    Set<Integer> positions = new HashSet<>();
    try (ResultSet column =
        connection.getMetaData().getColumns(connection.getCatalog(), null, table, null)) {
      while (column.next()) {
        if (column.getString("IS_GENERATEDCOLUMN").equals("YES")) {
          positions.add(column.getInt("ORDINAL_POSITION"));
        }
      }
    }
    return positions;
  }

  static void loadPostgres(DataSource postgres, String script) throws SQLException {
    // A prepared transaction must not include the statements before it. The role disables foreign
    // keys, so that the order of the tables does not matter.
    for (String part : script.split("(?m)^(?=begin;$)")) {
      execute(postgres, "set session_replication_role = replica;\n" + part);
    }
  }

  static void loadMySql(String url, String script) throws SQLException {
    execute(
        MySql.dataSource(url + "&allowMultiQueries=true"),
        "set foreign_key_checks = 0;\n" + script);
  }
}
