package cards;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.runtime.ReusedIdException;
import io.quorate.spring.Sagas;
import jakarta.persistence.EntityManager;
import java.util.Optional;
import org.springframework.http.HttpStatus;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** The shop's API. A real one also authenticates its callers and validates their input. */
@RestController
class OrderController {
  record Cart(String product, String card) {}

  private final EntityManager entities;
  private final Sagas sagas;

  OrderController(EntityManager entities, Sagas sagas) {
    this.entities = entities;
    this.sagas = sagas;
  }

  /**
   * Looks for the order first, because the log forgets an ID after its retention. The same request
   * gets 202, and the same ID with another product or card gets 409. Both requests of a double
   * click can miss that lookup, so the insert and the start are idempotent too. On H2, Hibernate
   * logs the duplicate key as a warning.
   */
  @PostMapping("/orders/{id}")
  @ResponseStatus(HttpStatus.ACCEPTED)
  @Transactional
  void place(@PathVariable("id") String id, @RequestBody Cart cart) {
    OrderStatus earlier = entities.find(OrderStatus.class, id);
    if (earlier != null) {
      if (!cart.equals(new Cart(earlier.product, earlier.card))) {
        throw new ResponseStatusException(HttpStatus.CONFLICT, "another order has this ID");
      }
      return;
    }
    Product product = find(Product.class, cart.product());
    entities
        .createQuery(
            "insert into OrderStatus (id, product, card, status) values (?1, ?2, ?3, 'placed')"
                + " on conflict do nothing")
        .setParameter(1, id)
        .setParameter(2, cart.product())
        .setParameter(3, cart.card())
        .executeUpdate();
    var order = new Order(id, product.name, cart.card(), product.cents);
    try {
      sagas.start(sagas.definition("checkout", Order.class), id, order);
    } catch (ReusedIdException reused) {
      throw new ResponseStatusException(HttpStatus.CONFLICT, "another order has this ID", reused);
    }
  }

  @PostMapping("/orders/{id}/cancellation")
  @ResponseStatus(HttpStatus.ACCEPTED)
  @Transactional
  void cancel(@PathVariable("id") String id) {
    requireSaga(id);
    if (sagas.cancel(id, "cancelled by the customer") != Outcome.Direction.BACKWARD) {
      throw new ResponseStatusException(HttpStatus.CONFLICT, "too late to cancel");
    }
    entities
        .createQuery(
            "update OrderStatus set status = 'cancelling' where id = ?1 and status = 'placed'")
        .setParameter(1, id)
        .executeUpdate();
  }

  @PostMapping("/orders/{id}/parcel")
  @ResponseStatus(HttpStatus.ACCEPTED)
  void pack(@PathVariable("id") String id, @RequestBody String parcel) {
    requireSaga(id);
    try {
      sagas.signal(id, CheckoutSaga.PACKED, parcel);
    } catch (RequestRefusedException tooLate) {
      throw new ResponseStatusException(HttpStatus.CONFLICT, "no parcel is expected", tooLate);
    }
  }

  @GetMapping("/orders/{id}")
  String status(@PathVariable("id") String id) {
    return find(OrderStatus.class, id).status;
  }

  private void requireSaga(String id) {
    if (sagas.outcome(id).isEmpty()) {
      throw new ResponseStatusException(HttpStatus.NOT_FOUND);
    }
  }

  private <T> T find(Class<T> type, String id) {
    return Optional.ofNullable(entities.find(type, id))
        .orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND));
  }
}
