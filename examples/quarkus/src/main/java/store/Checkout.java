package store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import java.net.URI;
import java.time.Duration;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** The saga: reserves an item in the local database, and charges for it over HTTP. */
@Singleton
class Checkout {
  private final Branches branches;
  private final EntityManager entities;
  private final HttpParticipant payments;
  final SagaDefinition<Order> saga;

  Checkout(
      Branches branches, EntityManager entities, @ConfigProperty(name = "payments.url") URI url) {
    this.branches = branches;
    this.entities = entities;
    payments = HttpParticipant.builder(url).build();
    saga = define();
  }

  private SagaDefinition<Order> define() {
    var steps = Step.on(Order.class);
    var anHour = Retry.forever().attempts(180);
    return SagaDefinition.named("checkout", 1, Order.class)
        .guarded()
        .then(steps.compensatable("reserve", this::reserve, this::release).retry(anHour))
        .then(steps.pivot("charge", this::charge))
        .onEnd(this::finish)
        .build();
  }

  private void reserve(StepContext call, Order order) {
    branches.once(call.branch(), () -> entities.find(Product.class, order.item()).take());
  }

  private void release(StepContext call, Order order) {
    branches.once(call.branch(), () -> entities.find(Product.class, order.item()).putBack());
  }

  private void charge(StepContext call, Order order) {
    byte[] cents = Integer.toString(order.cents()).getBytes(UTF_8);
    payments.call(call.branch(), cents, Duration.ofSeconds(10));
  }

  private void finish(StepContext call, Order order) {
    String status = call.undoReason().isEmpty() ? "confirmed" : "rejected";
    branches.once(call.branch(), () -> entities.find(Purchase.class, order.id()).status = status);
  }

  @PreDestroy
  void close() {
    payments.close();
  }
}
