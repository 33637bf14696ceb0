package store;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** The row of an order, whose status changes from placed to confirmed or rejected. */
@Entity
class Purchase {
  @Id String id = "";
  String item = "";
  int cents;
  String status = "placed";

  Order order() {
    return new Order(id, item, cents);
  }
}
