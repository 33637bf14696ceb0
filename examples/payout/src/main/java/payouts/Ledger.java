package payouts;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.saga.StepContext;
import io.quorate.spring.Branch;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;

/** Keeps the sellers' balances and the status of each payout. */
@Service
class Ledger {
  private final JdbcTemplate jdbc;

  Ledger(JdbcTemplate jdbc) {
    this.jdbc = jdbc;
  }

  @Branch(Phase.TRY)
  void debit(StepContext call, Payout payout) {
    String debit = "update seller set cents = cents - ? where id = ? and ? between 1 and cents";
    if (jdbc.update(debit, payout.cents(), payout.seller(), payout.cents()) == 0) {
      throw new Refusal("amount not available");
    }
  }

  @Branch(Phase.CANCEL)
  void credit(StepContext call, Payout payout) {
    String credit = "update seller set cents = cents + ? where id = ?";
    jdbc.update(credit, payout.cents(), payout.seller());
  }

  /** Stores the bank's ID, by which a later return of the money is matched to its payout. */
  @Branch(Phase.TRY)
  void book(StepContext call, String transfer) {
    jdbc.update("update payout set transfer = ? where id = ?", transfer, call.tx().value());
  }

  @Branch(Phase.TRY)
  void finish(StepContext call, Payout payout) {
    String status = call.undoReason().isPresent() ? "failed" : "paid";
    jdbc.update("update payout set status = ? where id = ?", status, call.tx().value());
  }
}
