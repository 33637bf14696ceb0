package cards;

import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class CardSagas {
  private final Steps<Payment> steps = Step.on(Payment.class);

  @Bean
  SagaDefinition<Payment> purchase(Provider provider) {
    return SagaDefinition.named("purchase", 1, Payment.class)
        .then(steps.pivot("charge", provider::charge).external(Provider.API))
        .build();
  }

  @Bean
  SagaDefinition<Payment> deposit(Provider provider) {
    return SagaDefinition.named("deposit", 1, Payment.class)
        .then(
            steps
                .compensatable("charge", provider::charge, provider::refund)
                .external(Provider.API))
        .then(steps.await("confirmation", String.class, Duration.ofDays(7)))
        .build();
  }
}
