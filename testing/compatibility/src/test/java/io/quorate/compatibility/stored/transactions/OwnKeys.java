package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.FOREVER;
import static io.quorate.compatibility.stored.Readers.TIMEOUT;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.SpringApplications;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.mock.http.client.MockClientHttpResponse;
import org.springframework.web.client.RestClient;

/**
 * Sagas in a backoff, with the fact {@code KeysInDoubt}: each has sent a charge with an idempotency
 * key of the client's own, and received a 500. The saga {@code changing} then uses another key, so
 * it must be parked without a second request, while {@code stable} repeats its charge.
 */
public record OwnKeys(Backend backend) implements Store {
  private static final Duration BACKOFF = Duration.ofSeconds(30);

  @SpringBootConfiguration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {}

  @Override
  public void read(Fixture fixture) throws Exception {
    TransactionLog log = Logs.open(backend, fixture, false);
    List<String> sent = new CopyOnWriteArrayList<>();
    var database = Logs.h2(fixture.directory.resolve("application"));
    var application = fixture.closing(SpringApplications.start(database, Application.class));
    RestClient provider =
        application
            .getBean(RestClient.Builder.class)
            .requestFactory((uri, method) -> request(uri, method, sent))
            .build();
    try (var sagas = SagaCoordinator.open(log, Logs.RUNTIME, order(provider))) {
      for (String name : List.of("changing", "stable")) {
        fixture.report(name, "ends", Transactions.awaitOutcome(sagas, name));
      }
    }
    fixture.report("the provider gets the keys", sent.stream().sorted().toList());
  }

  private static SagaDefinition<String> order(RestClient provider) {
    // The stored checksums cover the provider's address, so it is fixed, and no request is sent.
    Step.Work<String> charge =
        (call, id) ->
            provider
                .post()
                .uri("http://provider.invalid/charges?order=" + id)
                .header("Idempotency-Key", id.equals("stable") ? id + "-1" : id + "-2")
                .body("lamp")
                .retrieve()
                .toBodilessEntity();
    var pay =
        Step.on(String.class)
            .pivot("pay", charge)
            .timeout(TIMEOUT)
            .retry(Retry.exponential(BACKOFF, BACKOFF).attempts(9))
            .external(ExternalApi.defaults().withKeyLifetime(FOREVER));
    return SagaDefinition.named("order", 1, String.class).then(pay).build();
  }

  private static MockClientHttpRequest request(URI uri, HttpMethod method, List<String> sent) {
    return new MockClientHttpRequest(method, uri) {
      @Override
      protected ClientHttpResponse executeInternal() {
        sent.add(getHeaders().getFirst("Idempotency-Key"));
        return new MockClientHttpResponse(new byte[0], HttpStatus.OK);
      }
    };
  }
}
