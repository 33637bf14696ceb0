package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import feign.Feign;
import feign.RequestLine;
import feign.Retryer;
import feign.http2client.Http2Client;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.gateway.Gateway;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.TestSagas;
import io.quorate.spring.internal.client.FeignSteps;
import io.quorate.testkit.tls.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** Steps call a provider over HTTPS, where the JDK's client keeps one HTTP/2 connection. */
@Timeout(300)
class HttpsStepsTest {
  private static final TxId ORDER = new TxId("7");
  private static final int STREAMS = 8;
  private static final Duration PATIENCE = Duration.ofMinutes(4);

  @TempDir private static Path files;
  private static SSLContext original;
  private static Applications applications;
  private static ApplicationContext context;

  private final List<String> paid = new CopyOnWriteArrayList<>();
  private final Semaphore arrivals = new Semaphore(0);
  private final CompletableFuture<Void> mayRespond = new CompletableFuture<>();
  private HttpServer provider;
  private Gateway gateway;

  interface FeignApi {
    @RequestLine("POST")
    void pay(String order);
  }

  static class NoBeans {}

  @BeforeAll
  static void trustTheProvider() throws Exception {
    Certificates.make(files, "provider", "ip:127.0.0.1");
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(
        KeyStore.getInstance(files.resolve("provider.p12").toFile(), "changeit".toCharArray()));
    SSLContext trusting = SSLContext.getInstance("TLS");
    trusting.init(null, trust.getTrustManagers(), null);
    original = SSLContext.getDefault();
    SSLContext.setDefault(trusting);
    applications = new Applications("jdbc:h2:mem:https-steps");
    context = applications.start(NoBeans.class);
  }

  @AfterAll
  static void restoreTrust() {
    SSLContext.setDefault(original);
    applications.close();
  }

  /** The gateway in front of the provider offers HTTP/2 with few streams for each connection. */
  @BeforeEach
  void startProvider() throws Exception {
    provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    provider.setExecutor(Thread::startVirtualThread);
    provider.createContext(
        "/",
        exchange -> {
          String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          if (body.equals("slow")) {
            arrivals.release();
            mayRespond.join();
          } else {
            paid.add(body);
          }
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    provider.start();
    String config =
        """
        listen: 127.0.0.1:0
        tls: {certificates: provider.crt, key: provider.key}
        limits: {streams: %d}
        routes: [{name: provider, to: "http://127.0.0.1:%d", timeout: none}]
        """
            .formatted(STREAMS, provider.getAddress().getPort());
    gateway = Gateway.start(Files.writeString(files.resolve("gateway.yaml"), config));
  }

  @AfterEach
  void stopProvider() {
    mayRespond.complete(null);
    gateway.close();
    provider.stop(0);
  }

  private static URI url(int port) {
    return URI.create("https://127.0.0.1:" + port + "/payments");
  }

  private static CompletableFuture<?> post(HttpClient client, URI url, String body) {
    return client.sendAsync(
        HttpRequest.newBuilder(url).POST(HttpRequest.BodyPublishers.ofString(body)).build(),
        HttpResponse.BodyHandlers.discarding());
  }

  private static SagaDefinition<String> payment(String kind, HttpClient client, URI url) {
    Step.Work<String> work =
        switch (kind) {
          case "RestClient" -> {
            var factory = new JdkClientHttpRequestFactory(client);
            var rest = context.getBean(RestClient.Builder.class).requestFactory(factory).build();
            yield (_, order) -> rest.post().uri(url).body(order).retrieve().toBodilessEntity();
          }
          case "WebClient" -> {
            var connector = new JdkClientHttpConnector(client);
            var web = context.getBean(WebClient.Builder.class).clientConnector(connector).build();
            yield (_, order) ->
                web.post().uri(url).bodyValue(order).retrieve().toBodilessEntity().block();
          }
          case "Feign" -> {
            FeignApi api =
                Feign.builder()
                    .client(new Http2Client(client))
                    .options(new feign.Request.Options(PATIENCE, PATIENCE, false))
                    .retryer(Retryer.NEVER_RETRY)
                    .addCapability(new FeignSteps(true))
                    .target(FeignApi.class, url.toString());
            yield (_, order) -> api.pay(order);
          }
          default -> {
            var participant = HttpParticipant.builder(url).client(client).build();
            yield (call, order) -> participant.call(call.branch(), order.getBytes(UTF_8), PATIENCE);
          }
        };
    return SagaDefinition.named("order", 1, String.class)
        .then(Step.on(String.class).pivot("pay", work).external(ExternalApi.defaults()))
        .build();
  }

  @ParameterizedTest
  @ValueSource(strings = {"HttpParticipant", "RestClient", "WebClient", "Feign"})
  void a_step_without_keys_is_retried_when_the_connection_has_no_free_stream(String kind)
      throws Exception {
    URI url = url(gateway.address().getPort());
    try (HttpClient client = HttpClient.newBuilder().connectTimeout(PATIENCE).build()) {
      var slow = new CompletableFuture<?>[STREAMS];
      for (int i = 0; i < STREAMS; i++) {
        slow[i] = post(client, url, "slow");
        arrivals.acquire();
      }
      var saga = payment(kind, client, url);
      try (var sagas = TestSagas.open(saga)) {
        assertThat(sagas.run(saga, ORDER, "lamp")).isInstanceOf(Outcome.Pending.class);
        assertThat(paid).isEmpty();

        mayRespond.complete(null);
        CompletableFuture.allOf(slow).get();
        sagas.advance(Duration.ofMinutes(1));

        assertThat(sagas.outcome(ORDER)).isInstanceOf(Outcome.Done.class);
        assertThat(paid).containsExactly("lamp");
      } finally {
        mayRespond.complete(null);
      }
    }
  }

  @Test
  void a_participant_leaves_a_connection_that_has_fallen_silent() throws Exception {
    try (var firewall = new Firewall(gateway.address().getPort());
        var participant = HttpParticipant.builder(url(firewall.port())).build()) {
      var timeouts = new ArrayDeque<>(List.of(PATIENCE, Duration.ofMillis(200), PATIENCE));
      var pay =
          Step.on(String.class)
              .pivotCall(
                  "pay",
                  Codec.of(Void.class),
                  (call, order) ->
                      participant.call(call.branch(), order.getBytes(UTF_8), timeouts.remove()))
              .external(ExternalApi.defaults().withKeyLifetime(Duration.ofDays(1)));
      var saga = SagaDefinition.named("order", 1, String.class).then(pay).build();
      try (var sagas = TestSagas.open(saga)) {
        assertThat(sagas.run(saga, new TxId("6"), "desk")).isInstanceOf(Outcome.Done.class);

        firewall.forgetConnections();

        sagas.run(saga, ORDER, "lamp");
        sagas.advance(Duration.ofMinutes(1));

        assertThat(sagas.outcome(ORDER)).isInstanceOf(Outcome.Done.class);
        assertThat(timeouts).isEmpty();
        assertThat(paid).containsExactly("desk", "lamp");
      }
    }
  }

  /** A TCP proxy that can drop all further bytes of the connections that are open. */
  private static final class Firewall implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 9, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicInteger generation = new AtomicInteger();

    Firewall(int target) throws IOException {
      Thread.startVirtualThread(() -> {
        try {
          while (true) {
            Socket inside = listener.accept();
            Socket outside = new Socket(InetAddress.getLoopbackAddress(), target);
            sockets.addAll(List.of(inside, outside));
            copy(inside, outside, generation.get());
            copy(outside, inside, generation.get());
          }
        } catch (IOException _) {
          // The test has ended.
        }
      });
    }

    private void copy(Socket from, Socket to, int opened) {
      Thread.startVirtualThread(() -> {
        byte[] bytes = new byte[16_384];
        try {
          for (int length; (length = from.getInputStream().read(bytes)) >= 0; ) {
            if (opened == generation.get()) {
              to.getOutputStream().write(bytes, 0, length);
            }
          }
        } catch (IOException _) {
          // The test has ended.
        }
      });
    }

    int port() {
      return listener.getLocalPort();
    }

    void forgetConnections() {
      generation.incrementAndGet();
    }

    @Override
    public void close() throws IOException {
      listener.close();
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }
}
