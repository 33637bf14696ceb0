package io.quorate.demo.service;

import io.grpc.stub.StreamObserver;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.remote.BranchHandler;
import io.quorate.demo.database.Wallet;
import io.quorate.demo.load.InitialData;
import io.quorate.demo.wire.Ack;
import io.quorate.demo.wire.AuthorizeReply;
import io.quorate.demo.wire.Charge;
import io.quorate.demo.wire.PaymentGrpc;
import io.quorate.demo.wire.PaymentRequest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/** The payment provider: authorizes, voids and captures card payments, and keeps gift cards. */
final class PaymentService extends PaymentGrpc.PaymentImplBase {
  /** Exceeds the coordinator's timeout, so that the capture commits but its response is lost. */
  private static final Duration SLOW_RESPONSE_DELAY = Duration.ofMillis(2_500);

  private final IdempotentCalls calls;
  private final BranchHandler giftCards;

  PaymentService(IdempotentCalls calls, DataSource database) {
    this.calls = calls;
    this.giftCards = Wallet.participant(Wallet.GIFT_CARD, database).handler();
  }

  @Override
  public void giftCard(Charge request, StreamObserver<Ack> client) {
    calls.serve(client, giftCards, request);
  }

  @Override
  public void authorize(PaymentRequest request, StreamObserver<AuthorizeReply> client) {
    calls.serve(client, AuthorizeReply.parser(), sql -> authorize(sql, request));
  }

  private static AuthorizeReply authorize(Connection sql, PaymentRequest request)
      throws SQLException {
    if (request.getCard().equals("declined")) {
      throw new Refusal("card declined");
    }
    try (PreparedStatement account =
        sql.prepareStatement(
            "update account set balance = balance - ? where customer = ? and balance >= ?"
                + " returning balance")) {
      account.setLong(1, request.getCents());
      account.setInt(2, request.getCustomer());
      account.setLong(3, request.getCents());
      try (ResultSet updated = account.executeQuery()) {
        if (!updated.next()) {
          throw new Refusal("insufficient funds");
        }
        insertEntry(sql, request, "authorize");
        return AuthorizeReply.newBuilder().setBalanceCents(updated.getLong(1)).build();
      }
    }
  }

  @Override
  public void cancel(PaymentRequest request, StreamObserver<Ack> client) {
    calls.serve(
        client,
        Ack.parser(),
        sql ->
            transfer(
                sql,
                request,
                "void",
                "update account set balance = balance + ? where customer = ?",
                request.getCustomer()));
  }

  /** Credits the payment to a till, a row that accumulates payments for transfer to the bank. */
  @Override
  public void capture(PaymentRequest request, StreamObserver<Ack> client) {
    boolean first = IdempotentCalls.branch().attempt() == 1;
    calls.serve(
        client,
        Ack.parser(),
        sql ->
            transfer(
                sql,
                request,
                "capture",
                "update till set cents = cents + ? where number = ?",
                request.getCustomer() % InitialData.TILLS),
        first && request.getCard().equals("slow") ? SLOW_RESPONSE_DELAY : Duration.ZERO);
  }

  private static Ack transfer(
      Connection sql, PaymentRequest request, String kind, String update, int to)
      throws SQLException {
    try (PreparedStatement receiver = sql.prepareStatement(update)) {
      receiver.setLong(1, request.getCents());
      receiver.setInt(2, to);
      receiver.executeUpdate();
    }
    insertEntry(sql, request, kind);
    return Ack.getDefaultInstance();
  }

  private static void insertEntry(Connection sql, PaymentRequest request, String kind)
      throws SQLException {
    try (PreparedStatement entry =
        sql.prepareStatement(
            "insert into entry (order_id, customer, kind, cents) values (?, ?, ?, ?)")) {
      entry.setString(1, request.getOrderId());
      entry.setInt(2, request.getCustomer());
      entry.setString(3, kind);
      entry.setLong(4, request.getCents());
      entry.executeUpdate();
    }
  }
}
