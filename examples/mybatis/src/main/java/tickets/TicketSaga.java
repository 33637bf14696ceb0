package tickets;

import io.quorate.core.retry.Retry;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Books seats, waits for the payment, and issues the tickets. */
@Configuration
class TicketSaga {
  static final Step<Order, Integer> PAID =
      Step.on(Order.class).await("paid", Integer.class, Duration.ofHours(1));

  @Bean
  SagaDefinition<Order> tickets(Bookings bookings) {
    var steps = Step.on(Order.class);
    var book =
        steps.compensatable(
            "book",
            Long.class,
            (call, order) -> Tenants.call(order.tenant(), () -> bookings.book(call, order)),
            (call, order, key) ->
                Tenants.run(order.tenant(), () -> bookings.cancel(call, order, key)));
    var issue =
        steps.pivot(
            "issue",
            (call, order) ->
                Tenants.run(
                    order.tenant(),
                    () -> bookings.issue(call, order, call.result(book), call.result(PAID))));
    var retry = Retry.exponential(Duration.ofMillis(100), Duration.ofSeconds(30)).attempts(100);
    return SagaDefinition.named("tickets", 1, Order.class)
        .then(book.retry(retry))
        .then(PAID)
        .then(issue)
        .build();
  }
}
