package cards;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** The status that the customer sees: placed, shipped, cancelling or cancelled. */
@Entity
class OrderStatus {
  @Id String id = "";
  String status = "placed";
}
