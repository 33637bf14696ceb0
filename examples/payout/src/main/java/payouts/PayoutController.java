package payouts;

import io.quorate.spring.Sagas;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
class PayoutController {
  private final JdbcTemplate jdbc;
  private final Sagas sagas;

  PayoutController(JdbcTemplate jdbc, Sagas sagas) {
    this.jdbc = jdbc;
    this.sagas = sagas;
  }

  /** The payout's row outlives the log's retention, so no ID is used twice as a reference. */
  @PostMapping("/payouts/{id}")
  @ResponseStatus(HttpStatus.ACCEPTED)
  @Transactional
  void request(@PathVariable("id") String id, @RequestBody Payout payout) {
    try {
      jdbc.update("insert into payout (id, status) values (?, 'pending')", id);
    } catch (DuplicateKeyException used) {
      throw new ResponseStatusException(HttpStatus.CONFLICT, "a payout has this ID", used);
    }
    sagas.start(sagas.definition("payout", Payout.class), id, payout);
  }
}
