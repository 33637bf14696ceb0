package com.example.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.example.Order;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** A temporary PostgreSQL server with a database for each service. */
final class Databases implements AutoCloseable {
  private final EmbeddedPostgres server =
      EmbeddedPostgres.builder().setLocaleConfig("locale", "C").start();
  final Connection admin = connect("postgres");
  final Connection orders = create("orders");
  final Connection payments = create("payments");

  Databases() throws IOException, SQLException {
    JdbcTransactionLog.createTables(server.getDatabase("postgres", "orders"), "tx_");
  }

  private Connection create(String name) throws IOException, SQLException {
    sql(admin, "create database " + name);
    Connection connection = connect(name);
    try (var schema = Databases.class.getResourceAsStream("/" + name + ".sql")) {
      sql(connection, new String(schema.readAllBytes(), UTF_8));
    }
    Barrier.postgres().createTable(connection);
    return connection;
  }

  String url(String name) {
    return server.getJdbcUrl("postgres", name);
  }

  Connection connect(String name) throws SQLException {
    return DriverManager.getConnection(url(name));
  }

  int pendingOrders() throws SQLException {
    return sql(orders, "select id from orders where status = 'pending'").size();
  }

  int finishedOrders() throws SQLException {
    return sql(orders, "select id from orders where status <> 'pending'").size();
  }

  /** Returns an order's status and all of its effects in both databases. */
  String describe(Order order) throws SQLException {
    String status = "select concat(status, ' (' || reason || ')') from orders where id = ?";
    return "%s, ledger %s, shipped %s"
        .formatted(
            sql(orders, status, order.id()).getFirst(),
            sql(payments, "select cents from ledger where order_id = ? order by entry", order.id()),
            sql(orders, "select item from shipment where order_id = ?", order.id()));
  }

  /** Runs a statement, and returns the first column of its result if it has one. */
  static List<String> sql(Connection connection, String sql, Object... values) throws SQLException {
    try (var statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      List<String> column = new ArrayList<>();
      if (statement.execute()) {
        for (var rows = statement.getResultSet(); rows.next(); ) {
          column.add(rows.getString(1));
        }
      }
      return column;
    }
  }

  @Override
  public void close() throws IOException, SQLException {
    try (server;
        admin;
        orders) {
      payments.close();
    }
  }
}
