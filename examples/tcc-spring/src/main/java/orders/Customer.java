package orders;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Customer {
  @Id String id;
  boolean blocked;
}
