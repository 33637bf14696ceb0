package cards;

import io.quorate.core.tx.ExternalApi;
import io.quorate.saga.StepContext;
import io.quorate.spring.SideCalls;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Service;
import org.springframework.web.client.RestClient;

@Service
class Provider {
  static final ExternalApi API =
      ExternalApi.defaults()
          .withRefusals(402)
          .withNothingToUndo(404)
          .withKeyLifetime(Duration.ofHours(24));

  private final RestClient http;

  Provider(RestClient.Builder builder, @Value("${provider.url}") String url) {
    http = builder.baseUrl(url).build();
  }

  void charge(StepContext call, Payment payment) {
    post("/charges", payment);
  }

  void refund(StepContext call, Payment payment) {
    post("/refunds", payment);
  }

  private void post(String path, Payment payment) {
    String token = SideCalls.get(() -> http.post().uri("/token").retrieve().body(String.class));
    http.post()
        .uri(path)
        .headers(headers -> headers.setBearerAuth(token))
        .body(payment)
        .retrieve()
        .toBodilessEntity();
  }
}
