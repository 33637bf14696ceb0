package io.quorate.demo.order;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.ManagedChannel;
import io.grpc.stub.AbstractStub;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.remote.grpc.GrpcParticipant;
import io.quorate.demo.database.Department;
import io.quorate.demo.discovery.Settings;
import io.quorate.demo.wire.Ack;
import io.quorate.demo.wire.AuthorizeReply;
import io.quorate.demo.wire.HoldReply;
import io.quorate.demo.wire.HoldRequest;
import io.quorate.demo.wire.Order;
import io.quorate.demo.wire.PaymentGrpc;
import io.quorate.demo.wire.PaymentRequest;
import io.quorate.demo.wire.ShipReply;
import io.quorate.demo.wire.ShipRequest;
import io.quorate.demo.wire.ShippingGrpc;
import io.quorate.demo.wire.StockGrpc;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.Steps;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The saga of an order.
 *
 * <pre>
 *   hold-stock ────────┐                                         ┌── pick-stock
 *                      ├── approval ── capture-payment (pivot) ──┤
 *   authorize-payment ─┘                                         └── ship
 * </pre>
 *
 * <p>Only a large order waits for an approval. An order that is paid from the wallet needs no
 * authorization, and its pivot is a TCC transaction. Before the pivot everything can be
 * compensated; after it the steps are retried until they succeed.
 */
final class PlaceOrder {
  /**
   * The retry policy before the pivot. It gives up early, because the customer is waiting and the
   * order can still be compensated.
   */
  private static final Retry LIMITED_RETRY =
      Retry.exponential(Duration.ofMillis(100), Duration.ofSeconds(1)).attempts(6);

  /**
   * The retry policy for compensations, the pivot and later steps. It never gives up, because
   * reservations must be released and the payment may already have been captured.
   */
  private static final Retry UNLIMITED_RETRY =
      Retry.exponential(Duration.ofMillis(100), Duration.ofSeconds(1));

  static final Step<Order, Boolean> APPROVAL =
      Step.on(Order.class)
          .await("approval", Boolean.class, Duration.ofMinutes(10))
          .when((saga, order) -> Pricing.needsApproval(order));

  private final Map<Department, ManagedChannel> channels;
  private final Supplier<Settings> settings;
  private final Step.Call<Order> payFromWallet;
  private final LocalDecisions decisions;

  PlaceOrder(
      Map<Department, ManagedChannel> channels,
      Supplier<Settings> settings,
      Step.Call<Order> payFromWallet,
      LocalDecisions decisions) {
    this.decisions = decisions;
    this.channels = channels;
    this.settings = settings;
    this.payFromWallet = payFromWallet;
  }

  SagaDefinition<Order> definition() {
    var stock = service(Department.STOCK, StockGrpc::newBlockingStub);
    var payment = service(Department.PAYMENT, PaymentGrpc::newBlockingStub);
    var shipping = service(Department.SHIPPING, ShippingGrpc::newBlockingStub);
    Steps<Order> steps = Step.on(Order.class);

    var hold =
        steps
            .compensatableCall(
                "hold-stock",
                message(HoldReply.parser()),
                (saga, order) -> stock.invoke(saga, stub -> stub.hold(holdOf(order))),
                (saga, order, held) -> stock.invoke(saga, stub -> stub.release(holdOf(order))))
            .retry(LIMITED_RETRY);
    var authorize =
        steps
            .compensatableCall(
                "authorize-payment",
                message(AuthorizeReply.parser()),
                (saga, order) -> payment.invoke(saga, stub -> stub.authorize(paymentOf(order))),
                (saga, order, authorized) ->
                    payment.invoke(saga, stub -> stub.cancel(paymentOf(order))))
            .when((saga, order) -> !Pricing.usesWallet(order))
            .retry(LIMITED_RETRY);
    var capture =
        steps
            .pivotCall(
                "capture-payment",
                message(Ack.parser()),
                (saga, order) -> pay(payment, saga, order))
            .retry(UNLIMITED_RETRY);
    var pick =
        steps
            .retriableCall(
                "pick-stock",
                message(Ack.parser()),
                (saga, order) -> stock.invoke(saga, stub -> stub.pick(holdOf(order))))
            .retry(UNLIMITED_RETRY);
    var ship =
        steps
            .retriableCall(
                "ship",
                message(ShipReply.parser()),
                (saga, order) -> shipping.invoke(saga, stub -> stub.ship(parcelOf(order))))
            .retry(UNLIMITED_RETRY);

    return SagaDefinition.named("place-order", 1, message(Order.parser()))
        .guarded()
        .allOf(hold.undoRetry(UNLIMITED_RETRY), authorize.undoRetry(UNLIMITED_RETRY))
        .then(APPROVAL)
        .then(capture)
        .allOf(pick, ship)
        .build();
  }

  private Verdict pay(
      RemoteService<PaymentGrpc.PaymentBlockingStub> payment, StepContext saga, Order order)
      throws Exception {
    if (!saga.optionalResult(APPROVAL).orElse(true)) {
      return decisions.store(saga, new Verdict.No("approval declined"));
    }
    return Pricing.usesWallet(order)
        ? decisions.store(saga, payFromWallet.run(saga, order))
        : payment.invoke(saga, stub -> stub.capture(paymentOf(order)));
  }

  private <S extends AbstractStub<S>> RemoteService<S> service(
      Department department, Function<ManagedChannel, S> stub) {
    ManagedChannel channel = requireNonNull(channels.get(department), "channel");
    return new RemoteService<>(GrpcParticipant.of(stub.apply(channel)), settings);
  }

  /** Calls a participant service with the currently configured timeout. */
  private record RemoteService<S extends AbstractStub<S>>(
      GrpcParticipant<S> participant, Supplier<Settings> settings) {

    Verdict invoke(StepContext saga, Function<S, MessageLite> call) {
      return participant.call(
          saga.branch(), settings.get().callTimeout(), stub -> call.apply(stub).toByteArray());
    }
  }

  private static <M extends MessageLite> Codec<M> message(Parser<M> parser) {
    return Codec.of("protobuf", MessageLite::toByteArray, parser::parseFrom);
  }

  private static HoldRequest holdOf(Order order) {
    return HoldRequest.newBuilder()
        .setOrderId(order.getId())
        .addAllLines(order.getLinesList())
        .build();
  }

  private static PaymentRequest paymentOf(Order order) {
    return PaymentRequest.newBuilder()
        .setOrderId(order.getId())
        .setCustomer(order.getCustomer())
        .setCard(order.getCard())
        .setCents(Pricing.cents(order))
        .build();
  }

  private static ShipRequest parcelOf(Order order) {
    return ShipRequest.newBuilder()
        .setOrderId(order.getId())
        .setAddress(order.getAddress())
        .addAllLines(order.getLinesList())
        .build();
  }
}
