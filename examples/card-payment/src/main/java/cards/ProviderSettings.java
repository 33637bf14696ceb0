package cards;

import com.stripe.Stripe;
import com.stripe.StripeClient;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.ExternalApi;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestClient;

@Configuration
class ProviderSettings {
  private static final ExternalApi API =
      ExternalApi.defaults()
          .withKeyLifetime(Duration.ofHours(24))
          .withKeyLengthMax(64)
          .withSettling(true);
  static final ExternalApi WITH_SDK = API.withOwnClient(true);
  static final ExternalApi WITH_REST_CLIENT = API.withRefusals(400, 402);
  static final Retry RETRY =
      Retry.exponential(Duration.ofSeconds(1), Duration.ofSeconds(10)).attempts(20);
  static final Retry UNDO_RETRY =
      Retry.exponential(Duration.ofSeconds(1), Duration.ofMinutes(10)).attempts(40);

  private final String url;
  private final String apiKey;

  /** The URL has no default, so that the example cannot reach a real provider by accident. */
  ProviderSettings(
      @Value("${provider.url}") String url, @Value("${provider.api-key}") String apiKey) {
    this.url = url;
    this.apiKey = apiKey;
  }

  @Bean
  StripeClient stripe() {
    Stripe.enableTelemetry = false; // The SDK has no such setting per client.
    System.setProperty("sun.net.http.retryPost", "false");
    return StripeClient.builder()
        .setApiBase(url)
        .setApiKey(apiKey)
        .setConnectTimeout(5_000)
        .setReadTimeout(20_000)
        .setMaxNetworkRetries(0)
        .build();
  }

  @Bean
  RestClient providerClient(RestClient.Builder builder) {
    return builder.baseUrl(url).defaultHeaders(headers -> headers.setBearerAuth(apiKey)).build();
  }
}
