package shipping;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.UUID;

/** The shipment of one order. */
@Entity
class Shipment {
  @Id private UUID id = UUID.randomUUID();
  String purchase = "";

  protected Shipment() {}

  Shipment(String purchase) {
    this.purchase = purchase;
  }
}
