package io.quorate.docs;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.codec.Codec;
import io.quorate.saga.Step;
import io.quorate.twopc.Participant;
import io.quorate.twopc.TwoPhaseCoordinator;
import io.quorate.twopc.TwoPhaseTransaction;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.function.Function;

/**
 * A saga step that runs a two-phase commit, made idempotent by a barrier in one of the databases.
 */
record SagaWithTwoPhaseExample(
    TwoPhaseCoordinator coordinator, Participant customer, Participant shop, Barrier barrier) {
  record Order(String id, long cents) {}

  Step<Order, Void> pay() {
    return Step.on(Order.class)
        .compensatableCall(
            "pay",
            Codec.of(Void.class),
            (c, order) -> transferOnce(c.branch(), order.cents()),
            (c, order, paid) -> transferOnce(c.branch(), -order.cents()));
  }

  /** Commits the barrier row atomically with the updates in both databases. */
  private Verdict transferOnce(BranchRef call, long cents) throws SQLException {
    Outcome<Verdict> outcome =
        coordinator.run(tx -> {
          Function<byte[], byte[]> same = Function.identity();
          return barrier
              .run(tx.connection(customer), call, same, same, bank -> transfer(tx, cents))
              .toVerdict(same);
        });
    return outcome instanceof Outcome.Done<Verdict>(TxId id, Verdict answer)
        ? answer
        : new Verdict.Unknown(outcome.toString()); // The barrier makes a retry safe.
  }

  /**
   * Changes the shop's database last. After a refusal, the barrier rolls back only the customer's
   * database and the transaction still commits, so an earlier change to the shop's would stay.
   */
  private byte[] transfer(TwoPhaseTransaction tx, long cents) throws SQLException {
    add(tx.connection(customer), -cents);
    add(tx.connection(shop), cents);
    return new byte[0];
  }

  /** Refuses to overdraw the account: the customer's in a payment, and the shop's in a refund. */
  private static void add(Connection bank, long cents) throws SQLException {
    try (PreparedStatement update =
        bank.prepareStatement(
            "update account set cents = cents + cast(? as bigint)"
                + " where cents + cast(? as bigint) >= 0")) {
      update.setLong(1, cents);
      update.setLong(2, cents);
      if (update.executeUpdate() == 0) {
        throw new Refusal("not enough");
      }
    }
  }
}
