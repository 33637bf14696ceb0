package cards;

import static cards.ProviderSettings.RETRY;
import static cards.ProviderSettings.UNDO_RETRY;

import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class CheckoutSaga {
  static final Step<Order, String> AUTHORIZED =
      Step.on(Order.class).await("authorized", String.class, Duration.ofHours(1));
  static final Step<Order, String> PACKED =
      Step.on(Order.class).await("packed", String.class, Duration.ofDays(7));

  @Bean
  SagaDefinition<Order> checkout(Warehouse warehouse, Provider provider) {
    var steps = Step.on(Order.class);
    var authorize =
        steps.compensatable(
            "authorize",
            String.class,
            provider::authorize,
            (call, order, intent) -> provider.release(call, intent.orElseThrow()));
    var capture =
        steps.compensatable(
            "capture",
            (call, order) -> provider.capture(call, call.result(authorize)),
            (call, order) -> provider.refund(call, call.result(authorize)));
    return SagaDefinition.named("checkout", 1, Order.class)
        .then(steps.compensatable("reserve", warehouse::reserve, warehouse::restock).retry(RETRY))
        .then(authorize.external(provider.api()).retry(RETRY).undoRetry(UNDO_RETRY))
        .then(AUTHORIZED)
        .then(capture.external(provider.api()).retry(RETRY).undoRetry(UNDO_RETRY))
        .then(PACKED)
        .then(steps.pivot("ship", warehouse::ship))
        .onEnd(warehouse::finish)
        .build();
  }
}
