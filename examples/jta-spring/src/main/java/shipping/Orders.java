package shipping;

import jakarta.persistence.EntityManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** The sender and the listener. Each commits a row and a message atomically. */
@Service
class Orders {
  private static final Logger LOG = LoggerFactory.getLogger(Orders.class);

  private final EntityManager entities;
  private final JmsTemplate jms;

  Orders(EntityManager entities, JmsTemplate jms) {
    this.entities = entities;
    this.jms = jms;
  }

  @Transactional
  public void place(String id) {
    entities.persist(new Purchase(id));
    entities.flush();
    jms.convertAndSend("placed", id);
  }

  @JmsListener(destination = "placed")
  @Transactional
  public void ship(String id) {
    entities.persist(new Shipment(id));
    entities.flush();
    LOG.info("shipping order {}", id);
  }
}
