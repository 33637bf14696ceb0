package cards;

import com.stripe.Stripe;
import com.stripe.StripeClient;
import io.quorate.core.retry.Retry;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class CardSagas {
  static final Step<Payment, String> AUTHORIZED =
      Step.on(Payment.class).await("authorized", String.class, Duration.ofHours(1));

  @Bean
  SagaDefinition<Payment> purchase(Provider provider) {
    var steps = Step.on(Payment.class);
    var authorize =
        steps.compensatable("authorize", String.class, provider::authorize, provider::release);
    var capture =
        steps.pivot("capture", (call, payment) -> provider.capture(call, call.result(authorize)));
    var retry = Retry.exponential(Duration.ofSeconds(1), Duration.ofSeconds(10)).attempts(20);
    return SagaDefinition.named("purchase", 1, Payment.class)
        .then(authorize.external(Provider.API).retry(retry))
        .then(AUTHORIZED)
        .then(capture.external(Provider.API).retry(retry))
        .build();
  }

  /** The URL has no default, so that the example cannot reach a real provider by accident. */
  @Bean
  StripeClient stripe(
      @Value("${provider.url}") String url, @Value("${provider.api-key}") String apiKey) {
    Stripe.enableTelemetry = false; // The SDK has no such setting per client.
    return StripeClient.builder()
        .setApiBase(url)
        .setApiKey(apiKey)
        .setConnectTimeout(5_000)
        .setReadTimeout(20_000)
        .setMaxNetworkRetries(0)
        .build();
  }
}
