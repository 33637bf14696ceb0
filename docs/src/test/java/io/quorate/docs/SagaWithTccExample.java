package io.quorate.docs;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.saga.Step;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccCoordinator;
import java.time.Duration;

/** A saga step that runs a TCC transaction. The two modules share only the types of core. */
record SagaWithTccExample(
    TccCoordinator tcc, Participant<Long, Long> customer, Participant<Long, Long> shop) {
  record Order(String id, long cents) {}

  Step<Order, Void> pay() {
    return Step.on(Order.class)
        .compensatableCall(
            "pay",
            Codec.of(Void.class),
            (c, order) -> transfer(new TxId(c.actionKey()), order.cents()),
            (c, order, paid) -> {
              TxId paymentId = new TxId(c.actionKey());
              if (tcc.outcome(paymentId).isPresent()) {
                tcc.cancel(paymentId, "its saga is undone").join();
              }
              // Repeating the transfer returns its outcome, or runs it if it never started.
              // Either way its id is now used, so a delayed duplicate cannot pay again.
              return switch (transfer(paymentId, order.cents())) {
                case Verdict.Ok wasPaid -> refund(c.key(), order.cents());
                case Verdict.No neverPaid -> new Verdict.Ok(new byte[0]);
                case Verdict notKnownYet -> notKnownYet;
              };
            });
  }

  /** An undone transaction stays undone, so the next attempt of the refund needs a new id. */
  private Verdict refund(String key, long cents) throws LogFullException {
    int number = 1;
    while (tcc.outcome(new TxId(key + "/" + number)).orElse(null) instanceof Outcome.Undone) {
      number++;
    }
    Verdict refund = transfer(new TxId(key + "/" + number), -cents);
    // The saga retries a compensation that is unknown, but parks one that is refused.
    return refund instanceof Verdict.No(String reason) ? new Verdict.Unknown(reason) : refund;
  }

  private Verdict transfer(TxId id, long cents) throws LogFullException {
    return tcc.run(id, Duration.ofSeconds(20), customer.with(-cents), shop.with(cents))
        .toVerdict(receipts -> new byte[0]);
  }

  /** Returns the outcome of the payment that a saga made. */
  Outcome<?> payment(String saga) {
    return tcc.outcome(new TxId(saga + "#pay/TRY")).orElseThrow();
  }
}
