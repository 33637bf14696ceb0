package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.runtime.CoordinatorState;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.saga.Migration;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.SagaResults;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import io.quorate.saga.Steps;
import io.quorate.saga.TestSagas;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccCoordinator;
import java.time.Duration;
import java.util.List;

/** The examples that the reference pages on receipts, sagas and coordinators quote. */
final class ReferenceExamples {
  private ReferenceExamples() {}

  record Order(String id, int cents) {}

  /** The application code that the steps call. */
  interface Shop {
    void checkAddress(StepContext call, Order order);

    void reserve(StepContext call, Order order);

    void release(StepContext call, Order order);

    void charge(StepContext call, Order order);

    void refund(StepContext call, Order order);

    void ship(StepContext call, Order order);
  }

  static SagaDefinition<Order> checks(Steps<Order> steps, Shop shop, ExternalApi api) {
    return SagaDefinition.named("order", 1, Order.class)
        .then(steps.compensatable("reserve", shop::reserve, shop::release).guarded())
        .then(steps.pivot("charge", shop::charge).external(api))
        .then(steps.retriable("ship", shop::ship).unchecked())
        .build();
  }

  static Step<Order, Void> guarded(Steps<Order> steps, Shop shop) {
    var reserve = steps.compensatable("reserve", shop::reserve, shop::release).guarded();
    return reserve;
  }

  static Step<Order, Void> external(Steps<Order> steps, Shop shop) {
    var api =
        ExternalApi.defaults()
            .withRefusals(402)
            .withKeyLifetime(Duration.ofHours(24))
            .withSettling(true);
    var charge = steps.compensatable("charge", shop::charge, shop::refund).external(api);
    return charge;
  }

  static ExternalApi keys() {
    var api = ExternalApi.defaults().withKeyLifetime(Duration.ofHours(24)).withKeyLengthMax(64);
    return api;
  }

  static Step<Order, Void> unchecked(Steps<Order> steps, Shop shop) {
    var address = steps.compensatable("address", shop::checkAddress, (call, order) -> {});
    return address.unchecked();
  }

  static Step<Order, Void> options(Shop shop) {
    var steps = Step.on(Order.class);
    var reserve = steps.compensatable("reserve", shop::reserve, shop::release);
    var fiveTimes = Retry.exponential(Duration.ofMillis(100), Duration.ofSeconds(2)).attempts(5);
    return reserve.timeout(Duration.ofSeconds(10)).retry(fiveTimes);
  }

  static Step<Order, Void> limited(Steps<Order> steps, Shop shop) {
    var ship = steps.retriable("ship", shop::ship).atMost(6);
    return ship;
  }

  static Step<Order, Void> retryWindow(Steps<Order> steps, Shop shop) {
    var charge = steps.pivot("charge", shop::charge).retryWindow(Duration.ofMinutes(5));
    return charge;
  }

  static SagaDefinition<Order> definition(Steps<Order> steps, Shop shop) {
    return SagaDefinition.named("order", 1, Order.class)
        .deadline(Duration.ofMinutes(10))
        .then(steps.compensatable("reserve", shop::reserve, shop::release))
        .then(steps.pivot("charge", shop::charge))
        .build();
  }

  static SagaDefinition<Order> migration(Steps<Order> steps, Shop shop) {
    return SagaDefinition.named("order", 2, Order.class)
        .then(steps.compensatable("reserve", shop::reserve, shop::release))
        .then(steps.pivot("pay", shop::charge))
        .then(steps.retriable("ship", shop::ship))
        .migrate(Migration.<Order>from(1).keep("reserve").rename("charge", "pay").add("ship"))
        .build();
  }

  static SagaCoordinator namespace(JoinableLog log, SagaDefinition<Order> definition) {
    var coordinator = SagaCoordinator.share(log, definition.inNamespace("orders"));
    return coordinator;
  }

  static Object run(SagaCoordinator coordinator, SagaDefinition<Order> definition, Order order)
      throws LogFullException {
    Outcome<SagaResults> outcome = coordinator.run(definition, new TxId(order.id()), order);
    return outcome.toMap();
  }

  static SagaCoordinator configured(JoinableLog log, SagaDefinition<Order> definition) {
    var config = RuntimeConfig.defaults().withCloseWait(Duration.ofSeconds(60));
    var coordinator = SagaCoordinator.share(log, config, definition);
    return coordinator;
  }

  static Participant<Order, String> terms(Participant<Order, String> participant) {
    var tries = Retry.exponential(Duration.ofMillis(100), Duration.ofSeconds(2)).attempts(3);
    return participant.on(new Terms(Duration.ofSeconds(5), tries, Retry.forever()));
  }

  static List<AutoCloseable> shared(
      JoinableLog log, SagaDefinition<Order> definition, Participant<Order, String> participant) {
    var sagas = SagaCoordinator.share(log, definition);
    var tcc = TccCoordinator.share(log, participant);
    return List.of(sagas, tcc);
  }

  static SagaCoordinator recovering(JoinableLog log, SagaDefinition<Order> definition) {
    var config = RuntimeConfig.defaults().withRecoveriesMax(16);
    var coordinator = SagaCoordinator.share(log, config, definition);
    return coordinator;
  }

  static boolean isHealthy(SagaCoordinator coordinator) {
    return coordinator.state().status() == CoordinatorState.Status.RUNNING;
  }

  static void retry(SagaCoordinator coordinator) {
    var retry = new Resolution("ship", Resolution.Action.RETRY, "alice", "the carrier is back");
    coordinator.operator().resolve(new TxId("order-7"), retry);
  }

  static void takeAsDone(SagaCoordinator coordinator) {
    var done = new Resolution("reserve", Resolution.Action.TAKE_AS_DONE, "alice", "stock checked");
    coordinator.operator().resolve(new TxId("order-7"), done);
  }

  static void assumingReceipts(SagaDefinition<Order> definition, Order order) {
    try (var sagas = TestSagas.openAssumingReceipts(definition)) {
      var outcome = sagas.run(definition, new TxId("order-7"), order);
      assertThat(outcome).isInstanceOf(Outcome.Done.class);
    }
  }
}
