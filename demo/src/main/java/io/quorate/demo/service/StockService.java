package io.quorate.demo.service;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.core.tx.Refusal;
import io.quorate.demo.wire.Ack;
import io.quorate.demo.wire.HoldReply;
import io.quorate.demo.wire.HoldRequest;
import io.quorate.demo.wire.Line;
import io.quorate.demo.wire.StockGrpc;
import io.quorate.demo.wire.ViewProductReply;
import io.quorate.demo.wire.ViewProductRequest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * The stock service, which reserves items for an order, and later releases them or marks them as
 * sold.
 */
final class StockService extends StockGrpc.StockImplBase {
  private final IdempotentCalls calls;
  private final DataSource database;
  private final Supplier<Duration> delay;
  private final String version;

  /**
   * Creates the service.
   *
   * @param delay supplies the artificial delay that is added to each call
   */
  StockService(
      IdempotentCalls calls, DataSource database, Supplier<Duration> delay, String version) {
    this.version = version;
    this.calls = calls;
    this.database = database;
    this.delay = delay;
  }

  @Override
  public void viewProduct(ViewProductRequest request, StreamObserver<ViewProductReply> client) {
    try (Connection sql = database.getConnection();
        PreparedStatement item = sql.prepareStatement("select available from item where sku = ?")) {
      IdempotentCalls.sleep(delay.get());
      item.setString(1, request.getSku());
      try (ResultSet found = item.executeQuery()) {
        long available = found.next() ? found.getLong(1) : 0;
        client.onNext(
            ViewProductReply.newBuilder().setAvailable(available).setVersion(version).build());
        client.onCompleted();
      }
    } catch (SQLException failed) {
      client.onError(Status.UNAVAILABLE.withCause(failed).asRuntimeException());
    }
  }

  @Override
  public void hold(HoldRequest request, StreamObserver<HoldReply> client) {
    calls.serve(
        client,
        HoldReply.parser(),
        sql -> {
          IdempotentCalls.sleep(delay.get());
          return hold(sql, request);
        });
  }

  private static HoldReply hold(Connection sql, HoldRequest request) throws SQLException {
    int pieces = 0;
    for (Line line : request.getLinesList()) {
      boolean held =
          move(
              sql,
              request.getOrderId(),
              line,
              "hold",
              "update item set available = available - ?, held = held + ?"
                  + " where sku = ? and available >= ?",
              true);
      if (!held) {
        throw new Refusal("out of stock: " + line.getSku());
      }
      pieces += line.getQuantity();
    }
    return HoldReply.newBuilder().setPieces(pieces).build();
  }

  @Override
  public void release(HoldRequest request, StreamObserver<Ack> client) {
    moveAll(
        client,
        request,
        "release",
        "update item set available = available + ?, held = held - ? where sku = ?");
  }

  @Override
  public void pick(HoldRequest request, StreamObserver<Ack> client) {
    moveAll(
        client, request, "pick", "update item set sold = sold + ?, held = held - ? where sku = ?");
  }

  private void moveAll(
      StreamObserver<Ack> client, HoldRequest request, String kind, String update) {
    calls.serve(
        client,
        Ack.parser(),
        sql -> {
          IdempotentCalls.sleep(delay.get());
          for (Line line : request.getLinesList()) {
            move(sql, request.getOrderId(), line, kind, update, false);
          }
          return Ack.getDefaultInstance();
        });
  }

  /**
   * Updates one item and records the movement. Order lines arrive sorted by item, which prevents
   * deadlocks between orders.
   */
  private static boolean move(
      Connection sql, String orderId, Line line, String kind, String update, boolean conditional)
      throws SQLException {
    try (PreparedStatement item = sql.prepareStatement(update);
        PreparedStatement movement =
            sql.prepareStatement(
                "insert into movement (order_id, sku, kind, quantity) values (?, ?, ?, ?)")) {
      item.setInt(1, line.getQuantity());
      item.setInt(2, line.getQuantity());
      item.setString(3, line.getSku());
      if (conditional) {
        item.setInt(4, line.getQuantity());
      }
      if (item.executeUpdate() == 0) {
        return false;
      }
      movement.setString(1, orderId);
      movement.setString(2, line.getSku());
      movement.setString(3, kind);
      movement.setInt(4, line.getQuantity());
      movement.executeUpdate();
      return true;
    }
  }
}
