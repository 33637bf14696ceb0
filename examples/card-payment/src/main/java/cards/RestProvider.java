package cards;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.ExternalApi;
import io.quorate.saga.StepContext;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.context.annotation.Profile;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Service;
import org.springframework.util.MultiValueMap;
import org.springframework.web.client.RestClient;

/**
 * Calls the provider with {@link RestClient}. The starter adds the keys and reads the statuses.
 *
 * <p>This code catches nothing: {@code withRefusals(400, 402)} declares the refusals, and with
 * settling a 400 refuses only a first request. Fetch any access tokens in {@code SideCalls}.
 */
@Service
@Profile("rest-client")
class RestProvider implements Provider {
  /** The fields that payment intents and refunds have in common. */
  record Resource(String id, String status, long amount) {}

  record Page(List<Resource> data) {}

  private final RestClient http;

  RestProvider(RestClient providerClient) {
    http = providerClient;
  }

  @Override
  public ExternalApi api() {
    return ProviderSettings.WITH_REST_CLIENT;
  }

  @Override
  public String authorize(StepContext call, Order order) {
    var form =
        Map.of(
            "amount", Long.toString(order.cents()),
            "currency", "eur",
            "allowed_payment_method_types[0]", "card",
            "payment_method", order.card(),
            "capture_method", "manual",
            "confirm", "true",
            "metadata[saga]", call.tx().value());
    return post("/v1/payment_intents", form).id();
  }

  @Override
  public void capture(StepContext call, String intent) {
    Resource captured = post("/v1/payment_intents/{id}/capture", Map.of(), intent);
    Provider.requireSucceeded(captured.status());
  }

  @Override
  public void release(StepContext call, String intent) {
    if (isUndone(intent)) {
      call.markAlreadyUndone();
    } else {
      post("/v1/payment_intents/{id}/cancel", Map.of(), intent);
    }
  }

  @Override
  public void refund(StepContext call, String intent) {
    if (isUndone(intent)) {
      call.markAlreadyUndone();
    } else {
      Provider.requireSucceeded(post("/v1/refunds", Map.of("payment_intent", intent)).status());
    }
  }

  private Resource post(String uri, Map<String, String> form, Object... variables) {
    var sorted = MultiValueMap.fromSingleValue(new TreeMap<>(form));
    var request =
        http.post().uri(uri, variables).contentType(MediaType.APPLICATION_FORM_URLENCODED);
    return requireNonNull(request.body(sorted).retrieve().body(Resource.class));
  }

  private boolean isUndone(String intent) {
    Resource payment = get("/v1/payment_intents/{id}", intent, Resource.class);
    return payment.status().equals("canceled") || refunded(intent) == payment.amount();
  }

  private long refunded(String intent) {
    return get("/v1/refunds?payment_intent={id}&limit=100", intent, Page.class).data().stream()
        .filter(refund -> refund.status().equals("succeeded"))
        .mapToLong(Resource::amount)
        .sum();
  }

  private <T> T get(String uri, String intent, Class<T> type) {
    return requireNonNull(http.get().uri(uri, intent).retrieve().body(type));
  }
}
