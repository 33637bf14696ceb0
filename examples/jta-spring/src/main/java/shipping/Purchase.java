package shipping;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** An order that a customer has placed. */
@Entity
class Purchase {
  @Id private String id = "";

  protected Purchase() {}

  Purchase(String id) {
    this.id = id;
  }
}
