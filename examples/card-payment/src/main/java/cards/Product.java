package cards;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Version;

/** A product's price and stock. The version keeps concurrent orders from losing an update. */
@Entity
class Product {
  @Id String name = "";
  long cents;
  int stock;
  @Version long version;
}
