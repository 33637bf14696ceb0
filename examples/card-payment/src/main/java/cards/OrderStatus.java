package cards;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** An order, with the status that the customer sees: placed, shipped, cancelling or cancelled. */
@Entity
class OrderStatus {
  @Id String id = "";
  String product = "";
  String card = "";
  String status = "placed";
}
