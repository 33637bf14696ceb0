package shop;

import io.quorate.core.tx.Refusal;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class OrderSagaV1 {
  @Bean
  SagaDefinition<Order> orderV1(Orders orders) {
    var steps = Step.on(Order.class);
    return SagaDefinition.named("order", 1, Order.class)
        .then(
            steps.compensatable(
                "reserve",
                (call, order) -> orders.reserve(order),
                (call, order) -> orders.release(order)))
        .then(steps.pivot("charge", (call, order) -> charge(order)).unchecked())
        .onEnd(orders::finish)
        .build();
  }

  private void charge(Order order) {
    if (order.cents() > 500) {
      throw new Refusal("declined");
    }
  }
}
