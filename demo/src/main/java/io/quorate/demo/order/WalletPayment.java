package io.quorate.demo.order;

import io.grpc.ManagedChannel;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.remote.grpc.GrpcParticipant;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.demo.database.Wallet;
import io.quorate.demo.discovery.Settings;
import io.quorate.demo.wire.Ack;
import io.quorate.demo.wire.Charge;
import io.quorate.demo.wire.Order;
import io.quorate.demo.wire.PaymentGrpc;
import io.quorate.saga.StepContext;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccConfig;
import io.quorate.tcc.TccCoordinator;
import java.time.Duration;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * Pays an order with TCC: the gift card in the payment service and the loyalty points in this
 * service's database are both charged, or neither is.
 */
final class WalletPayment implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Participant<Charge, Ack> giftCard;
  private final Participant<Charge, Ack> points;
  private final TccCoordinator tcc;

  WalletPayment(
      JoinableLog log,
      RuntimeConfig config,
      ManagedChannel paymentService,
      DataSource database,
      Supplier<Settings> settings) {
    var payment = GrpcParticipant.of(PaymentGrpc.newBlockingStub(paymentService));
    giftCard =
        Wallet.named(Wallet.GIFT_CARD)
            .calls((ref, charge) ->
                payment.call(
                    ref, settings.get().callTimeout(), stub -> stub.giftCard(charge).toByteArray()))
            .guarded();
    points = Wallet.participant(Wallet.POINTS, database).guarded();
    tcc = TccCoordinator.share(log, TccConfig.defaults().withRuntime(config), giftCard, points);
  }

  /**
   * Runs the TCC transaction. Its id is the saga step's idempotency key, so a retry returns the
   * first outcome.
   */
  Verdict pay(StepContext saga, Order order) throws LogFullException {
    return tcc.run(
            new TxId(saga.key()),
            TIMEOUT,
            giftCard.with(Pricing.giftCard(order)),
            points.with(Pricing.points(order)))
        .toVerdict(results -> Ack.getDefaultInstance().toByteArray());
  }

  @Override
  public void close() {
    tcc.close();
  }
}
