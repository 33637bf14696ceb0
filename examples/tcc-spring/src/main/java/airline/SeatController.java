package airline;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.spring.Branch;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

@RestController
class SeatController {
  record Seats(String flight, int count) {}

  private final JdbcTemplate jdbc;

  SeatController(JdbcTemplate jdbc) {
    this.jdbc = jdbc;
  }

  @PostMapping("/seats/try")
  @Branch(Phase.TRY)
  int hold(BranchRef ref, @RequestBody Seats seats) {
    String take = "update flight set free = free - ? where id = ? and ? between 1 and free";
    if (jdbc.update(take, seats.count(), seats.flight(), seats.count()) == 0) {
      throw new Refusal("seats not available");
    }
    String insert = "insert into reservation values (?, ?, ?, 'held')";
    jdbc.update(insert, ref.key(Phase.TRY), seats.flight(), seats.count());
    return 150 * seats.count();
  }

  @PostMapping("/seats/confirm")
  @Branch(Phase.CONFIRM)
  void sell(BranchRef ref) {
    jdbc.update("update reservation set status = 'sold' where id = ?", ref.key(Phase.TRY));
  }

  @PostMapping("/seats/cancel")
  @Branch(Phase.CANCEL)
  void release(BranchRef ref, @RequestBody Seats seats) {
    jdbc.update("update flight set free = free + ? where id = ?", seats.count(), seats.flight());
    jdbc.update("delete from reservation where id = ?", ref.key(Phase.TRY));
  }
}
