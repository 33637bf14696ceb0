package store;

import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import jakarta.ws.rs.ClientErrorException;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import org.hibernate.Session;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** Places orders and reports their outcomes. Repeating a PUT does not place a second order. */
@Path("/orders/{id:[\\w-]{1,64}}")
public class Orders {
  private final Session session;
  private final SagaCoordinator sagas;
  private final SagaDefinition<Order> checkout;

  Orders(Session session, Coordinator coordinator, Checkout checkout) {
    this.session = session;
    this.sagas = coordinator.sagas;
    this.checkout = checkout.saga;
  }

  @PUT
  public void place(@RestPath String id, @RestQuery @Nullable String item, @RestQuery int cents) {
    if (item == null || cents <= 0) {
      throw error(400, "item: " + item + ", cents: " + cents + " (expected: an item, cents > 0)");
    }
    place(new Order(id, item, cents));
  }

  private void place(Order order) {
    QuarkusTransaction.requiringNew().run(() -> insert(order));
    sagas.nudge(); // Starts the saga now, instead of at the next poll.
  }

  private void insert(Order order) {
    if (session.find(Product.class, order.item()) == null) {
      throw error(400, "item: " + order.item() + " (expected: a known product)");
    }
    if (insertIfAbsent(order)) {
      session.doWork(db -> sagas.startWithin(checkout, sagaId(order.id()), order, db));
    } else if (!session.find(Purchase.class, order.id()).order().equals(order)) {
      throw error(409, "id: " + order.id() + " (expected: a new id, or the same order)");
    }
  }

  /** Waits for a simultaneous copy of the order, instead of failing on its primary key. */
  private boolean insertIfAbsent(Order order) {
    String sql = "insert into purchase (id, item, cents, status) values (?1, ?2, ?3, 'placed')";
    var insert = session.createNativeMutationQuery(sql + " on conflict do nothing");
    insert.setParameter(1, order.id()).setParameter(2, order.item()).setParameter(3, order.cents());
    return insert.executeUpdate() == 1;
  }

  @GET
  public String outcome(@RestPath String id) {
    return sagas.outcome(sagaId(id)).map(Orders::describe).orElseGet(() -> storedOutcome(id));
  }

  /** The log forgets a saga after its retention, but the order's row remains. */
  private String storedOutcome(String id) {
    Purchase purchase = session.find(Purchase.class, id);
    if (purchase == null) {
      throw new NotFoundException();
    }
    return switch (purchase.status) {
      case "confirmed" -> "done";
      case "rejected" -> "undone";
      default -> "pending";
    };
  }

  private static String describe(Outcome<?> outcome) {
    return switch (outcome) {
      case Outcome.Done<?> done -> "done";
      case Outcome.Undone<?> undone -> "undone: " + undone.why();
      case Outcome.Pending<?> pending -> "pending";
      case Outcome.Parked<?> parked -> "needs an operator";
      case Outcome.Hazard<?> hazard -> "conflicting results";
    };
  }

  private static TxId sagaId(String order) {
    return new TxId("order/" + order);
  }

  private static ClientErrorException error(int status, String why) {
    return new ClientErrorException(Response.status(status).type("text/plain").entity(why).build());
  }
}
