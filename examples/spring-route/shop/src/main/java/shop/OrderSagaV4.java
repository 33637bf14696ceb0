package shop;

import io.quorate.core.retry.Retry;
import io.quorate.saga.Migration;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class OrderSagaV4 {
  @Bean
  SagaDefinition<Order> orderV4(Orders orders, PaymentClient payments, Approvals approvals) {
    var steps = Step.on(Order.class);
    var charge =
        steps
            .pivot("charge", payments::charge)
            .retryWindow(Duration.ofHours(1))
            .retry(Retry.forever().attempts(180));
    return SagaDefinition.named("order", 4, Order.class)
        .then(steps.compensatable("reserve", orders::reserve, orders::release))
        .then(approvals.step.when((call, order) -> order.cents() > 100))
        .then(charge)
        .then(steps.retriable("ship", (call, order) -> ship()).unchecked())
        .migrate(Migration.<Order>from(3).keep("reserve", "approval", "charge").add("ship"))
        .onEnd(orders::finish)
        .build();
  }

  private void ship() {
    if (Boolean.getBoolean("carrier.down")) {
      throw new IllegalStateException("carrier unavailable");
    }
  }
}
