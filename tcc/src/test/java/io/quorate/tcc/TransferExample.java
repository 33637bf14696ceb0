package io.quorate.tcc;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.file.FileTransactionLog;
import java.nio.file.Path;
import java.time.Duration;
import javax.sql.DataSource;

/** The examples from the module's README. */
final class TransferExample {
  private TransferExample() {}

  static String transfer(Path directory, DataSource a, DataSource b, Barrier barrier, long cents)
      throws Exception {
    var bankA =
        Participant.named("bank-a", Move.class, String.class).jdbc(a, barrier, new Accounts());
    var bankB =
        Participant.named("bank-b", Move.class, String.class).jdbc(b, barrier, new Accounts());
    try (var log = FileTransactionLog.open(directory);
        var tcc = TccCoordinator.open(log, bankA, bankB)) {
      // #region tcc-transfer
      Reservation<String> debit = bankA.with(Move.from("alice", cents));
      Reservation<String> credit = bankB.with(Move.to("bob", cents));
      Outcome<TccResults> outcome =
          tcc.run(new TxId("transfer/77"), Duration.ofSeconds(20), debit, credit);
      // #endregion
      return switch (outcome) {
        case Outcome.Done<TccResults> done -> "paid, receipt " + done.value().of(debit);
        case Outcome.Undone<TccResults> undone -> "not paid: " + undone.why();
        case Outcome.Pending<TccResults> open -> "accepted, waits for " + open.waitingFor();
        case Outcome.Parked<TccResults> parked -> "needs an operator: " + parked.why();
        case Outcome.Hazard<TccResults> hazard -> "conflicting results: " + hazard.facts();
      };
    }
  }

  static Outcome<String> book(
      TccCoordinator tcc,
      TxId id,
      Participant<String, Long> flights,
      Participant<String, Long> hotels,
      Participant<String, Long> cars)
      throws Exception {
    // #region tcc-interactive
    return tcc.run(
        id,
        Duration.ofSeconds(20),
        Codec.string(),
        tx -> {
          long flight = tx.reserve(flights, "FRA-LIS");
          long hotel = tx.reserve(hotels, flight < 300_00 ? "Avenida" : "Pensao");
          String car;
          try {
            car = "car for " + tx.scope("extras", extras -> extras.reserve(cars, "small"));
          } catch (Refusal none) {
            car = "no car";
          }
          return "%d and %d cents, %s".formatted(flight, hotel, car);
        });
    // #endregion
  }
}
