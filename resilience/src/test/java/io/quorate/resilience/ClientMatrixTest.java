package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpServer;
import feign.Feign;
import feign.RequestLine;
import feign.Retryer;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.lettuce.core.RedisURI;
import io.quorate.harness.Ports;
import io.quorate.harness.Postgres;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import okhttp3.OkHttpClient;
import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.BasicHttpClientResponseHandler;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import redis.clients.jedis.Jedis;

/**
 * With real clients, outages open the circuit breaker and run the fallback; client errors do
 * neither.
 */
@Tag("integration")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClientMatrixTest {
  private static final String HOST = "127.0.0.1";
  private static final MethodDescriptor<String, String> METHOD =
      TextMethod.unary("test.Store/Get", false);

  enum Fault {
    REFUSED,
    TIMEOUT,
    SERVER_ERROR,
    CLIENT_ERROR
  }

  enum Client {
    JDK,
    URL_CONNECTION,
    APACHE,
    OKHTTP,
    FEIGN,
    REST_CLIENT,
    WEB_CLIENT,
    JEDIS,
    LETTUCE,
    JDBC,
    GRPC
  }

  interface Api {
    @RequestLine("GET")
    String get();
  }

  private final int closed = Ports.reserve();
  private final ServerSocket silent = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
  private final HttpServer http = HttpServer.create(new InetSocketAddress(HOST, 0), 0);
  private final HttpClient jdk = HttpClient.newHttpClient();
  private final io.lettuce.core.RedisClient lettuce = io.lettuce.core.RedisClient.create();
  private final Server grpc =
      NettyServerBuilder.forAddress(new InetSocketAddress(HOST, 0))
          .addService(
              ServerServiceDefinition.builder(METHOD.getServiceName())
                  .addMethod(
                      METHOD,
                      ServerCalls.asyncUnaryCall((code, response) ->
                          response.onError(Status.Code.valueOf(code).toStatus().asException())))
                  .build())
          .build()
          .start();
  private RedisServer redis;

  ClientMatrixTest() throws IOException {}

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    http.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(
              Integer.parseInt(exchange.getRequestURI().getPath().substring(1, 4)), -1);
          exchange.close();
        });
    http.start();
    redis = new RedisServer(directory);
    try (Jedis node = new Jedis(HOST, redis.port(), 30_000)) {
      node.set("text", "a");
      node.configSet("maxmemory", "1");
    }
  }

  @AfterAll
  void stop() throws IOException {
    silent.close();
    http.stop(0);
    jdk.shutdownNow();
    lettuce.close();
    grpc.shutdownNow();
    if (redis != null) {
      redis.close();
    }
  }

  Stream<Object[]> cells() {
    return Stream.of(Client.values())
        .flatMap(client -> Stream.of(Fault.values()).map(fault -> new Object[] {client, fault}));
  }

  @ParameterizedTest
  @MethodSource("cells")
  void only_an_outage_opens_the_breaker_and_runs_the_fallback(Client client, Fault fault) {
    Policy policy =
        Policy.of(
            "service", PolicyConfig.parse("timeout=2min, windowMin=1, openFirst=1h, openMax=1h"));
    AtomicBoolean hasFallenBack = new AtomicBoolean();

    Throwable thrown =
        catchThrowable(() ->
            policy.callOrElse(() -> call(client, fault), failure -> hasFallenBack.getAndSet(true)));

    assertThat(hasFallenBack.get())
        .as("fallback after %s", thrown)
        .isEqualTo(fault != Fault.CLIENT_ERROR);
    assertThat(catchThrowable(() -> policy.call(() -> "next")) instanceof CallRefusedException)
        .as(policy.status())
        .isEqualTo(fault != Fault.CLIENT_ERROR);
  }

  private int port(Fault fault, int healthy) {
    return fault == Fault.REFUSED
        ? closed
        : fault == Fault.TIMEOUT ? silent.getLocalPort() : healthy;
  }

  private @Nullable Object call(Client client, Fault fault) throws Exception {
    int millis = fault == Fault.TIMEOUT ? 1_000 : 60_000;
    boolean isClientError = fault == Fault.CLIENT_ERROR;
    switch (client) {
      case JEDIS -> {
        try (Jedis node = new Jedis(HOST, port(fault, redis.port()), millis)) {
          return isClientError ? node.llen("text") : node.set("a", "b");
        }
      }
      case LETTUCE -> {
        try (var node =
            lettuce.connect(
                RedisURI.builder()
                    .withHost(HOST)
                    .withPort(port(fault, redis.port()))
                    .withTimeout(Duration.ofMillis(millis))
                    .build())) {
          return isClientError ? node.sync().llen("text") : node.sync().set("a", "b");
        }
      }
      case JDBC -> {
        String url =
            "jdbc:postgresql://%s:%d/postgres?user=postgres&sslmode=disable&socketTimeout=%d"
                .formatted(HOST, port(fault, Postgres.shared().port()), millis / 1_000);
        try (var connection = DriverManager.getConnection(url);
            var statement = connection.createStatement()) {
          return statement.execute(
              isClientError ? "select 1 / 0" : "begin read only; create table t ()");
        }
      }
      case GRPC -> {
        ManagedChannel channel =
            ManagedChannelBuilder.forAddress(HOST, port(fault, grpc.getPort()))
                .usePlaintext()
                .build();
        try {
          return ClientCalls.blockingUnaryCall(
              channel,
              METHOD,
              CallOptions.DEFAULT.withDeadlineAfter(millis, TimeUnit.MILLISECONDS),
              isClientError ? "INVALID_ARGUMENT" : "INTERNAL");
        } finally {
          channel.shutdownNow();
        }
      }
      default -> {
        return get(
            client,
            URI.create(
                "http://%s:%d/%d"
                    .formatted(
                        HOST, port(fault, http.getAddress().getPort()), isClientError ? 400 : 500)),
            Duration.ofMillis(millis));
      }
    }
  }

  private @Nullable Object get(Client client, URI url, Duration timeout) throws Exception {
    return switch (client) {
      case JDK ->
          jdk.send(
              HttpRequest.newBuilder(url).timeout(timeout).build(),
              HttpResponse.BodyHandlers.discarding());
      case URL_CONNECTION -> {
        var connection = url.toURL().openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout((int) timeout.toMillis());
        yield connection.getInputStream().readAllBytes();
      }
      case APACHE -> {
        try (var apache =
            HttpClients.custom()
                .setDefaultRequestConfig(
                    RequestConfig.custom()
                        .setResponseTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .build())
                .build()) {
          yield apache.execute(new HttpGet(url), new BasicHttpClientResponseHandler());
        }
      }
      case OKHTTP ->
          new OkHttpClient.Builder()
              .readTimeout(timeout)
              .build()
              .newCall(new okhttp3.Request.Builder().url(url.toURL()).build())
              .execute();
      case FEIGN ->
          Feign.builder()
              .retryer(Retryer.NEVER_RETRY)
              .options(new feign.Request.Options(timeout, timeout, false))
              .target(Api.class, url.toString())
              .get();
      case REST_CLIENT -> {
        var requests = new SimpleClientHttpRequestFactory();
        requests.setReadTimeout(timeout);
        yield RestClient.builder()
            .requestFactory(requests)
            .build()
            .get()
            .uri(url)
            .retrieve()
            .toBodilessEntity();
      }
      default ->
          WebClient.builder()
              .clientConnector(new JdkClientHttpConnector(jdk))
              .build()
              .get()
              .uri(url)
              .retrieve()
              .toBodilessEntity()
              .block(timeout);
    };
  }
}
