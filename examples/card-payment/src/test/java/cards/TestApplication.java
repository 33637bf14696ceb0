package cards;

import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.io.IOException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.DynamicPropertyRegistrar;

/** Adds the mock provider and two faulty sagas. Each context has its own H2 database. */
@Configuration
class TestApplication {
  @Bean
  MockProvider mockProvider() throws IOException {
    return new MockProvider();
  }

  @Bean
  DynamicPropertyRegistrar providerProperties(MockProvider provider) {
    return properties -> {
      properties.add("provider.url", provider::url);
      properties.add("provider.api-key", () -> MockProvider.API_KEY);
      properties.add("provider.webhook-secret", () -> MockWebhooks.SECRET);
    };
  }

  /** Does not settle, and takes a missing result to mean that there is nothing to release. */
  @Bean
  SagaDefinition<Order> unsettled(Provider provider) {
    Step.Compensation<Order, String> release =
        (call, order, result) -> {
          if (result.isPresent()) {
            provider.release(call, result.get());
          }
        };
    var authorize =
        Step.on(Order.class).compensatable("authorize", String.class, provider::authorize, release);
    return SagaDefinition.named("unsettled", 1, Order.class)
        .then(authorize.external(provider.api().withSettling(false)))
        .then(CheckoutSaga.AUTHORIZED)
        .build();
  }

  /** Changes the amount after the first request, as a step that looks up the price might. */
  @Bean
  SagaDefinition<Order> repriced(Provider provider, MockProvider mock) {
    Step.Action<Order, String> action =
        (call, order) ->
            provider.authorize(
                call,
                mock.requests().isEmpty()
                    ? order
                    : new Order(order.id(), order.product(), order.card(), 45));
    var authorize =
        Step.on(Order.class)
            .compensatable(
                "authorize",
                String.class,
                action,
                (call, order, intent) -> provider.release(call, intent.orElseThrow()));
    return SagaDefinition.named("repriced", 1, Order.class)
        .then(authorize.external(provider.api()))
        .then(CheckoutSaga.AUTHORIZED)
        .build();
  }
}
