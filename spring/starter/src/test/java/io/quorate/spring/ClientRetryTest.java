package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpServer;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.TestSagas;
import io.quorate.spring.internal.client.ClientKind;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.core.publisher.Mono;

/** The default check recognizes a step's own retry, although its client has varied the request. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
@Timeout(300)
final class ClientRetryTest {
  @Configuration(proxyBeanMethods = false)
  static class NoBeans {}

  private final Applications applications = new Applications();
  private final ApplicationContext context = applications.start(NoBeans.class);
  private final Clients clients = new Clients(context);
  private final AtomicBoolean isBusy = new AtomicBoolean();
  private final List<String> keys = new CopyOnWriteArrayList<>();
  private final HttpServer server;
  private final URI url;

  ClientRetryTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            keys.add("" + exchange.getRequestHeaders().getFirst(TxHeaders.IDEMPOTENCY_KEY));
            exchange.sendResponseHeaders(isBusy.getAndSet(false) ? 503 : 200, -1);
          }
        });
    server.start();
    url = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/invoices");
  }

  @BeforeEach
  void failTheNextRequest() {
    keys.clear();
    isBusy.set(true);
  }

  @AfterAll
  void close() {
    server.stop(0);
    applications.close();
  }

  @ParameterizedTest
  @EnumSource
  void a_multipart_body_with_another_boundary_is_a_retry(ClientKind client) {
    assertThat(upload(client, "lamp", "lamp")).isInstanceOf(Outcome.Done.class);
    assertThat(keys).containsExactly("\"order#send/TRY\"", "\"order#send/TRY\"");
  }

  @ParameterizedTest
  @EnumSource(names = {"REST_TEMPLATE", "WEB_CLIENT", "FEIGN"})
  void a_multipart_body_with_another_part_hides_no_failure(ClientKind client) {
    assertThat(upload(client, "lamp", "desk"))
        .isInstanceOfSatisfying(
            Outcome.Parked.class,
            parked -> assertThat(parked.why()).contains("a failed change was ignored"));
  }

  @Test
  void a_request_to_another_instance_is_a_retry() {
    // Reactor Netty reports a refused connection like this, before it asks for the body.
    ExchangeFilterFunction balancer =
        (request, next) ->
            isBusy.getAndSet(false)
                ? Mono.error(
                    new WebClientRequestException(
                        new ConnectException("Connection refused"),
                        request.method(),
                        URI.create("http://127.0.0.1:1/invoices"),
                        request.headers()))
                : next.exchange(request);
    WebClient client = context.getBean(WebClient.Builder.class).filter(balancer).build();

    Outcome<?> outcome =
        run((call, order) -> client.post().uri(url).retrieve().toBodilessEntity().retry(1).block());

    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    assertThat(keys).hasSize(1);
  }

  private Outcome<?> upload(ClientKind client, String first, String second) {
    String body = "--%1$s\r\nContent-Disposition: form-data; name=item\r\n\r\n%2$s\r\n--%1$s--\r\n";
    return run((call, order) -> {
      Throwable unused =
          catchThrowable(() -> clients.post(client, url, body.formatted("one", first)));
      clients.post(client, url, body.formatted("another", second));
    });
  }

  private static Outcome<?> run(Step.Work<String> work) {
    var step = Step.on(String.class).pivot("send", work);
    var saga = SagaDefinition.named("order", 1, String.class).then(step).build();
    try (var sagas = TestSagas.open(saga)) {
      return sagas.run(saga, new TxId("order"), "lamp");
    }
  }
}
