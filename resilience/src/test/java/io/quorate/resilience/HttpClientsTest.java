package io.quorate.resilience;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.http.ResponseEntity;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientResponseException;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientResponseException;
import reactor.core.publisher.Mono;

/** The built-in classification of HTTP, with real clients and a real server. */
@Timeout(300)
class HttpClientsTest {
  enum Client {
    JDK,
    JDK_ASYNC,
    SPRING_EXCEPTION,
    SPRING_ENTITY,
    SPRING_RESPONSE,
    REST_TEMPLATE,
    WEB_CLIENT,
    WEB_CLIENT_ASYNC
  }

  private final AtomicInteger requests = new AtomicInteger();
  private final HttpClient jdk = HttpClient.newHttpClient();
  private final RestClient spring =
      RestClient.builder().requestFactory(new JdkClientHttpRequestFactory(jdk)).build();
  private final Policy policy =
      Policy.of(
          "stock",
          PolicyConfig.parse(
              "timeout=1h, backoff=1ms, window=10, windowMin=10, openFirst=1h, openMax=1h"));
  private HttpServer server;

  /** The path is the status, the query the Retry-After. Only the first request fails for "once". */
  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String[] path = exchange.getRequestURI().getPath().split("/");
          boolean fails = requests.incrementAndGet() == 1 || path[1].equals("always");
          if (exchange.getRequestURI().getQuery() != null) {
            exchange.getResponseHeaders().add("Retry-After", exchange.getRequestURI().getQuery());
          }
          exchange.sendResponseHeaders(fails ? Integer.parseInt(path[2]) : 200, -1);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    jdk.shutdownNow();
    server.stop(0);
  }

  private URI uri(String path) {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
  }

  private int status(Client client, Policy under, String path) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(uri(path)).build();
    Callable<RestClient.ResponseSpec> get = () -> spring.get().uri(uri(path)).retrieve();
    try {
      return switch (client) {
        case JDK -> under.call(() -> jdk.send(request, BodyHandlers.ofString())).statusCode();
        case JDK_ASYNC ->
            under
                .callAsync(() -> jdk.sendAsync(request, BodyHandlers.ofString()))
                .get()
                .statusCode();
        case SPRING_EXCEPTION ->
            under.call(() -> get.call().toBodilessEntity()).getStatusCode().value();
        case SPRING_ENTITY ->
            under
                .call(() -> get.call().onStatus(any -> true, (in, out) -> {}).toBodilessEntity())
                .getStatusCode()
                .value();
        case REST_TEMPLATE -> {
          RestTemplate template = new RestTemplate(new JdkClientHttpRequestFactory(jdk));
          yield under
              .call(() -> template.getForEntity(uri(path), String.class))
              .getStatusCode()
              .value();
        }
        case WEB_CLIENT ->
            requireNonNull(under.call(() -> reactive(path).block())).getStatusCode().value();
        case WEB_CLIENT_ASYNC ->
            requireNonNull(under.callAsync(() -> reactive(path).toFuture()).get())
                .getStatusCode()
                .value();
        case SPRING_RESPONSE -> {
          try (var response =
              under.call(() -> spring.get().uri(uri(path)).exchange((in, out) -> out, false))) {
            yield response.getStatusCode().value();
          }
        }
      };
    } catch (RestClientResponseException e) {
      return e.getStatusCode().value();
    } catch (WebClientResponseException e) {
      return e.getStatusCode().value();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof WebClientResponseException response) {
        return response.getStatusCode().value();
      }
      throw e;
    }
  }

  private Mono<ResponseEntity<Void>> reactive(String path) {
    WebClient web = WebClient.builder().clientConnector(new JdkClientHttpConnector(jdk)).build();
    return web.get().uri(uri(path)).retrieve().toBodilessEntity();
  }

  @ParameterizedTest
  @EnumSource
  void only_server_errors_open_the_breaker(Client client) throws Exception {
    for (int i = 0; i < 10; i++) {
      int status = i % 2 == 0 ? 404 : 429;
      assertThat(status(client, policy, "/always/" + status)).isEqualTo(status);
    }
    for (int i = 0; i < 5; i++) {
      assertThat(policy.status()).contains("breaker closed");
      assertThat(status(client, policy, "/always/500")).isEqualTo(500);
    }
    assertThat(policy.status()).contains("breaker open");
  }

  @ParameterizedTest
  @EnumSource
  void a_response_is_retried_if_it_is_transient_or_invites_a_retry(Client client) throws Exception {
    for (String retried : List.of("502", "503", "504", "429?0", "500?0")) {
      requests.set(0);
      assertThat(status(client, policy.idempotent(), "/once/" + retried)).isEqualTo(200);
    }
    // The last asks for a delay beyond the timeout.
    for (String returned : List.of("404?0", "429", "500", "503?7200")) {
      requests.set(0);
      assertThat(status(client, policy.idempotent(), "/once/" + returned))
          .hasToString(returned.substring(0, 3));
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_call_that_is_not_idempotent_is_sent_once(Client client) throws Exception {
    assertThat(status(client, policy, "/once/503?0")).isEqualTo(503);
  }

  @Test
  void the_body_of_a_retried_response_is_closed_and_that_of_the_last_is_not() throws Exception {
    List<HttpResponse<InputStream>> responses = new ArrayList<>();
    HttpRequest request = HttpRequest.newBuilder(uri("/always/503")).build();
    HttpResponse<InputStream> last =
        policy
            .idempotent()
            .call(() -> {
              responses.add(jdk.send(request, BodyHandlers.ofInputStream()));
              return responses.getLast();
            });

    assertThat(responses).hasSize(3).endsWith(last);
    assertThatThrownBy(() -> responses.getFirst().body().read()).hasMessage("closed");
    assertThat(last.body().read()).isEqualTo(-1);
  }
}
