package store;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Version;

/** The store's balance at the payment service. All payments compete for this row. */
@Entity
class Account {
  static final String STORE = "store";

  @Id String owner = STORE;
  @Version long version;
  long cents;
}
