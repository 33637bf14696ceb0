package shop;

import io.quorate.core.retry.Retry;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class OrderSagaV2 {
  @Bean
  SagaDefinition<Order> orderV2(Orders orders, PaymentClient payments) {
    var steps = Step.on(Order.class);
    var charge =
        steps
            .pivot("charge", payments::charge)
            .retryWindow(Duration.ofHours(1))
            .retry(Retry.forever().attempts(180));
    return SagaDefinition.named("order", 2, Order.class)
        .then(steps.compensatable("reserve", orders::reserve, orders::release))
        .then(charge)
        .onEnd(orders::finish)
        .build();
  }
}
