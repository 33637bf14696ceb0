package shop;

import io.quorate.core.retry.Retry;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class OrderSagaV3 {
  @Bean
  SagaDefinition<Order> orderV3(Orders orders, PaymentClient payments, Approvals approvals) {
    var steps = Step.on(Order.class);
    var charge =
        steps
            .pivot("charge", payments::charge)
            .retryWindow(Duration.ofHours(1))
            .retry(Retry.forever().attempts(180));
    return SagaDefinition.named("order", 3, Order.class)
        .then(steps.compensatable("reserve", orders::reserve, orders::release))
        .then(approvals.step.when((call, order) -> order.cents() > 100))
        .then(charge)
        .onEnd(orders::finish)
        .build();
  }
}
