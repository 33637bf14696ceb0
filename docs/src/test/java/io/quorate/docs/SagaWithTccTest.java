package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.docs.SagaWithTccExample.Order;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.tcc.Participant;
import io.quorate.tcc.Resource;
import io.quorate.tcc.TccCall;
import io.quorate.tcc.TccCoordinator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a TCC transaction as a saga step, although neither module depends on the other. */
@Timeout(300)
@Tag("repeat")
final class SagaWithTccTest {

  /**
   * An in-memory account. Credits and debits stay reserved until they are confirmed or cancelled.
   */
  private static final class Account implements Resource<Long, Long> {
    private final Map<String, Long> held = new ConcurrentHashMap<>();
    private final Map<String, Long> confirmed = new ConcurrentHashMap<>();
    private final AtomicInteger failuresLeft = new AtomicInteger();
    private final long openingBalance;

    Account(long openingBalance) {
      this.openingBalance = openingBalance;
    }

    long cents() {
      return openingBalance + confirmed.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public Long reserve(TccCall<Long> call, Long cents) {
      if (failuresLeft.getAndDecrement() > 0) {
        throw new IllegalStateException("the database is unavailable");
      }
      if (cents() + cents < 0) {
        throw new Refusal("not enough");
      }
      held.put(call.key(), cents);
      return cents;
    }

    @Override
    public void confirm(TccCall<Long> call, Long cents) {
      held.remove(call.key());
      confirmed.put(call.key(), cents);
    }

    @Override
    public void cancel(TccCall<Long> call, Long cents) {
      held.remove(call.key());
    }
  }

  private static Participant<Long, Long> participant(String name, Account account) {
    return Participant.named(name, Long.class, Long.class).local(account);
  }

  @Test
  void a_step_of_a_saga_is_a_transfer_that_is_paid_back_when_a_later_step_refuses(
      @TempDir Path sagaLog, @TempDir Path tccLog) throws Exception {
    Account customer = new Account(1000);
    Account shop = new Account(0);
    AtomicBoolean inStock = new AtomicBoolean(true);
    try (var transfers = FileTransactionLog.open(tccLog);
        var orders = FileTransactionLog.open(sagaLog);
        var tcc =
            TccCoordinator.open(
                transfers, participant("customer", customer), participant("shop", shop))) {
      var example =
          new SagaWithTccExample(tcc, participant("customer", customer), participant("shop", shop));
      SagaDefinition<Order> order =
          SagaDefinition.named("order", 1, Order.class)
              .then(example.pay())
              .then(
                  Step.on(Order.class)
                      .pivot(
                          "pack",
                          (c, o) -> {
                            if (!inStock.get()) {
                              throw new Refusal("nothing left");
                            }
                          }))
              .build();
      try (var sagas = SagaCoordinator.open(orders, order)) {
        assertThat(sagas.run(order, new TxId("order/1"), new Order("1", 300)))
            .isInstanceOf(Outcome.Done.class);
        assertThat(customer.cents()).isEqualTo(700);
        inStock.set(false);
        assertThat(sagas.run(order, new TxId("order/2"), new Order("2", 300)))
            .isInstanceOf(Outcome.Undone.class);
        assertThat(example.payment("order/2")).isInstanceOf(Outcome.Done.class);
        assertThat(sagas.run(order, new TxId("order/3"), new Order("3", 5000)))
            .isEqualTo(
                new Outcome.Undone<>(
                    new TxId("order/3"), "pay refused: customer refused: not enough"));
      }
    }
    assertThat(customer.cents()).isEqualTo(700);
    assertThat(shop.cents()).isEqualTo(300);
    assertThat(customer.held).isEmpty();
  }

  /** The saga attempts the refund three times, so only the longer outage needs an operator. */
  @ParameterizedTest
  @CsvSource({"2, false", "3, true"})
  void the_customer_is_refunded_once_after_an_outage_of_the_shop(
      int failedRefunds, boolean parks, @TempDir Path sagaLog, @TempDir Path tccLog)
      throws Exception {
    Account customer = new Account(1000);
    Account shop = new Account(1000);
    var oneTry = new Terms(Duration.ofMinutes(1), Retry.never(), Retry.forever());
    var payer = participant("customer", customer);
    var payee = participant("shop", shop).on(oneTry);
    try (var transfers = FileTransactionLog.open(tccLog);
        var orders = FileTransactionLog.open(sagaLog);
        var tcc = TccCoordinator.open(transfers, payer, payee)) {
      var pay = new SagaWithTccExample(tcc, payer, payee).pay();
      SagaDefinition<Order> order =
          SagaDefinition.named("order", 1, Order.class)
              .then(pay.undoRetry(Retry.forever().attempts(3)))
              .then(
                  Step.on(Order.class)
                      .pivot(
                          "pack",
                          (c, o) -> {
                            shop.failuresLeft.set(failedRefunds);
                            throw new Refusal("nothing left");
                          }))
              .build();
      try (var sagas = SagaCoordinator.open(orders, order)) {
        var id = new TxId("order/1");
        Outcome<?> outcome = sagas.run(order, id, new Order("1", 300), Duration.ofMinutes(4));
        if (parks) {
          assertThat(outcome).isInstanceOf(Outcome.Parked.class);
          var retry = new Resolution("pay", Resolution.Action.RETRY, "alice", "the shop is back");
          sagas.operator().resolve(id, retry);
          outcome = sagas.run(order, id, new Order("1", 300), Duration.ofMinutes(4));
        }
        assertThat(outcome).isInstanceOf(Outcome.Undone.class);
      }
    }
    assertThat(customer.cents()).isEqualTo(1000);
    assertThat(shop.cents()).isEqualTo(1000);
    assertThat(customer.held).isEmpty();
  }
}
