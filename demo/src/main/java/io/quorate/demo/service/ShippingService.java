package io.quorate.demo.service;

import io.grpc.stub.StreamObserver;
import io.quorate.demo.wire.Line;
import io.quorate.demo.wire.ShipReply;
import io.quorate.demo.wire.ShipRequest;
import io.quorate.demo.wire.ShippingGrpc;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;

/** The shipping service, which creates parcels and never rejects an order. */
final class ShippingService extends ShippingGrpc.ShippingImplBase {
  /**
   * The delay of the first attempt to ship to the address "mountains". It exceeds the coordinator's
   * timeout, so that the retry arrives before the first call has any effect.
   */
  private static final Duration SLOW_CARRIER_DELAY = Duration.ofMillis(2_300);

  private final IdempotentCalls calls;

  ShippingService(IdempotentCalls calls) {
    this.calls = calls;
  }

  @Override
  public void ship(ShipRequest request, StreamObserver<ShipReply> client) {
    if (request.getAddress().equals("mountains") && IdempotentCalls.branch().attempt() == 1) {
      IdempotentCalls.sleep(SLOW_CARRIER_DELAY);
    }
    calls.serve(client, ShipReply.parser(), sql -> ship(sql, request));
  }

  private static ShipReply ship(Connection sql, ShipRequest request) throws SQLException {
    ShipReply.Builder reply = ShipReply.newBuilder();
    try (PreparedStatement parcel =
        sql.prepareStatement(
            "insert into parcel (order_id, sku, quantity, address) values (?, ?, ?, ?)"
                + " returning id")) {
      for (Line line : request.getLinesList()) {
        parcel.setString(1, request.getOrderId());
        parcel.setString(2, line.getSku());
        parcel.setInt(3, line.getQuantity());
        parcel.setString(4, request.getAddress());
        try (ResultSet inserted = parcel.executeQuery()) {
          inserted.next();
          reply.setParcel(inserted.getLong(1));
        }
      }
    }
    return reply.build();
  }
}
