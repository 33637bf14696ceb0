package orders;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.runtime.ReusedIdException;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccCoordinator;
import jakarta.persistence.EntityManager;
import java.time.Duration;
import java.util.Optional;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

@RestController
class BookingController {
  private final String applicationName;
  private final EntityManager entities;
  private final Orders orders;
  private final TccCoordinator tcc;
  private final Participant<Booking, String> order;
  private final Participant<Seats, Integer> airline;

  BookingController(
      @Value("${spring.application.name}") String applicationName,
      EntityManager entities,
      Orders orders,
      TccCoordinator tcc,
      Participant<Booking, String> order,
      Participant<Seats, Integer> airline) {
    this.applicationName = applicationName;
    this.entities = entities;
    this.orders = orders;
    this.tcc = tcc;
    this.order = order;
    this.airline = airline;
  }

  @PutMapping("/bookings/{id}")
  ResponseEntity<String> book(@PathVariable("id") String id, @RequestBody Booking booking)
      throws LogFullException {
    var txId = new TxId(applicationName + ":" + id);
    Optional<Booking> earlier = orders.find(txId);
    if (earlier.isPresent() && tcc.outcome(txId).isEmpty()) {
      return earlier.get().equals(booking) ? ResponseEntity.ok("already booked") : reusedId();
    }
    if (entities.find(Customer.class, booking.customer()) == null) {
      return ResponseEntity.badRequest().body("unknown customer");
    }
    var seats = airline.with(booking.seats());
    return switch (tcc.run(txId, Duration.ofSeconds(30), order.with(booking), seats)) {
      case Outcome.Done(var tx, var results) -> ResponseEntity.ok("price " + results.of(seats));
      case Outcome.Undone(var tx, var why) -> ResponseEntity.status(409).body(why);
      default -> ResponseEntity.accepted().body("not finished");
    };
  }

  @ExceptionHandler(ReusedIdException.class)
  ResponseEntity<String> reusedId() {
    return ResponseEntity.status(409).body("ID already used for another booking");
  }
}
