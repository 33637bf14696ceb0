package cards;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.saga.StepContext;
import io.quorate.spring.Branch;
import jakarta.persistence.EntityManager;
import org.springframework.stereotype.Service;

/** The steps that change the shop's own database. Each takes effect at most once per order. */
@Service
class Warehouse {
  private final EntityManager entities;

  Warehouse(EntityManager entities) {
    this.entities = entities;
  }

  @Branch(Phase.TRY)
  void reserve(StepContext call, Order order) {
    Product product = entities.find(Product.class, order.product());
    if (product.stock == 0) {
      throw new Refusal("out of stock");
    }
    product.stock--;
  }

  @Branch(Phase.CANCEL)
  void restock(StepContext call, Order order) {
    entities.find(Product.class, order.product()).stock++;
  }

  @Branch(Phase.TRY)
  void ship(StepContext call, Order order) {
    entities.find(OrderStatus.class, order.id()).status = "shipped";
  }

  @Branch(Phase.TRY)
  void finish(StepContext call, Order order) {
    if (call.undoReason().isPresent()) {
      entities.find(OrderStatus.class, order.id()).status = "cancelled";
    }
  }
}
