package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gateway.GatewayConfigException;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Retries, timeouts, policies and reloads. */
@Timeout(300)
class ProxyFailureTest {
  private Site site;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    site = new Site(directory);
  }

  @AfterEach
  void stop() throws IOException {
    site.close();
  }

  private static String post(String method, int bytes) {
    return Site.head(method + " /", "Content-Length: " + bytes) + "x".repeat(bytes);
  }

  /** Makes an upstream run a script for its next request only. */
  private static void once(RawUpstream upstream, RawUpstream.Script script) {
    RawUpstream.Script usual = upstream.script;
    upstream.script =
        (request, wire) -> {
          upstream.script = usual;
          script.run(request, wire);
        };
  }

  @Test
  void requests_use_round_robin_over_pooled_connections() throws Exception {
    site.route("to: [$A, $B]");
    Wire client = site.connect();
    StringBuilder served = new StringBuilder();
    for (int i = 0; i < 6; i++) {
      served.append(client.send(Site.head("GET /")).read().body());
    }

    assertThat(served).hasToString("ababab");
    assertThat(site.a.connections).hasSize(1);
  }

  @Test
  void unsent_request_moves_to_the_next_endpoint_with_all_of_its_body() throws Exception {
    site.route("to: ['http://127.0.0.1:%d', $A]".formatted(Ports.reserve()));

    assertThat(site.connect().send(post("POST", 300_000)).read().status()).isEqualTo(200);
    assertThat(site.a.requests).singleElement().matches(got -> got.body().length() == 300_000);
  }

  @Test
  void outage_is_a_503_without_addresses_and_ends_with_the_restart() throws Exception {
    int port = Ports.reserve();
    site.route("to: 'http://127.0.0.1:%d'".formatted(port));

    Wire.Message response = site.call("GET /");

    assertThat(response.status()).isEqualTo(503);
    assertThat(response.body())
        .contains("the upstream is unavailable")
        .doesNotContain("127.0.0.1", "" + port);
    try (RawUpstream back = new RawUpstream("back", port)) {
      assertThat(site.call("GET /").status()).isEqualTo(200);
      assertThat(back.requests).hasSize(1);
    }
  }

  @Test
  void recovered_endpoint_is_readmitted() throws Exception {
    int port = Ports.reserve();
    site.route("to: ['http://127.0.0.1:%d', $A]".formatted(port));
    Wire client = site.connect();
    assertThat(client.send(Site.head("GET /")).read().body()).isEqualTo("a");

    try (RawUpstream back = new RawUpstream("back", port)) {
      await()
          .until(() -> {
            assertThat(client.send(Site.head("GET /")).read().status()).isEqualTo(200);
            return !back.requests.isEmpty();
          });
    }
  }

  @ParameterizedTest
  @CsvSource({
    "GET, 0, 200, 2",
    "PUT, 65536, 200, 2",
    "PUT, 3000000, 502, 1",
    "POST, 0, 502, 1",
    "POST, 5, 502, 1",
    "PATCH, 5, 502, 1"
  })
  void sent_request_is_repeated_only_if_idempotent_and_replayable(
      String method, int bytes, int status, int deliveries) throws Exception {
    site.route("to: $A");
    once(site.a, (request, wire) -> wire.close());

    assertThat(site.connect().send(post(method, bytes)).read().status()).isEqualTo(status);
    assertThat(site.a.requests).hasSize(deliveries).allMatch(got -> got.body().length() == bytes);
  }

  @Test
  void request_is_repeated_once_at_most_and_never_after_a_byte_of_a_response() throws Exception {
    site.route("to: $A");
    site.a.script =
        (request, wire) -> wire.send(request.target().equals("/begun") ? "HTTP/1." : "").close();

    assertThat(site.call("GET /begun").status()).isEqualTo(502);
    assertThat(site.call("GET /silent").status()).isEqualTo(502);
    assertThat(site.a.requests)
        .extracting(Wire.Message::target)
        .containsExactly("/begun", "/silent", "/silent");
  }

  @Test
  @Tag("repeat")
  void post_avoids_a_pooled_connection_that_the_server_has_closed() throws Exception {
    site.route("to: $A");
    site.a.script =
        (request, wire) -> {
          wire.send("HTTP/1.1 200 OK|Content-Length: 0||").socket.shutdownOutput();
          wire.rest();
        };
    Wire client = site.connect();
    for (int i = 0; i < 5; i++) {
      assertThat(client.send(post("POST", 5)).read().status()).isEqualTo(200);
      site.a.closed.acquire();
    }
    assertThat(site.a.requests).hasSize(5);
  }

  @Test
  @Tag("repeat")
  void timeout_of_a_rule_is_a_504_and_closes_the_connection() throws Exception {
    site.route(
        "to: $A, rules: [{path: /slow, timeout: 50ms}, {path: /policy, policy: timeout=50ms}]");
    site.a.script = (request, wire) -> wire.rest();

    assertThat(site.call("GET /slow").status()).isEqualTo(504);
    Wire.Message underPolicy = site.call("GET /policy");
    assertThat(underPolicy.status()).isEqualTo(504);
    assertThat(underPolicy.body()).doesNotContain("127.0.0.1");
    site.a.closed.acquire(site.a.connections.size());
  }

  @ParameterizedTest
  @CsvSource({"GET, 0, 200, 2", "PUT, 5, 200, 2", "PUT, 70000, 503, 1", "POST, 5, 503, 1"})
  void policy_retries_a_503_only_if_idempotent_and_replayable(
      String method, int bytes, int status, int deliveries) throws Exception {
    site.route("to: $A, policy: 'timeout=5min, attempts=3, backoff=1ms'");
    once(site.a, (request, wire) -> wire.respond(503, "busy"));

    Wire.Message response = site.connect().send(post(method, bytes)).read();

    assertThat(response.status()).isEqualTo(status);
    assertThat(response.body()).isEqualTo(status == 200 ? "a" : "busy");
    assertThat(site.a.requests).hasSize(deliveries).allMatch(got -> got.body().length() == bytes);
  }

  @Test
  void policy_retries_a_post_whose_connection_was_refused() throws Exception {
    int status = Ports.reserve();
    site.configure(
        """
        status: 127.0.0.1:%d
        routes: {name: web, to: 'http://127.0.0.1:%d', policy: 'timeout=5min, attempts=2, backoff=1ms'}
        """
            .formatted(status, Ports.reserve()));

    assertThat(site.connect().send(post("POST", 5)).read().status()).isEqualTo(503);
    assertThat(ReplicasTest.get(status, "/metrics").body())
        .containsPattern("(?m)^quorate_resilience_retries_total\\S* 1.0$");
  }

  @Test
  void policy_does_not_repeat_a_post_whose_connection_broke() throws Exception {
    site.route("to: $A, policy: 'timeout=5min, attempts=3, backoff=1ms'");
    once(site.a, (request, wire) -> wire.close());

    assertThat(site.connect().send(post("POST", 5)).read().status()).isEqualTo(502);
    assertThat(site.a.requests).hasSize(1);
  }

  @Test
  void circuit_breaker_opens_and_stays_open_over_a_reload() throws Exception {
    String route =
        "to: $A, policy: 'timeout=5min, attempts=2, backoff=1ms, window=10, windowMin=5,"
            + " openFirst=1h, openMax=1h'";
    site.route(route);
    // The breaker refuses the retry of the third request, whose first response is then relayed.
    site.a.script = (request, wire) -> wire.respond(503, "busy");
    Wire client = site.connect();
    String body =
        await()
            .until(
                () -> client.send(Site.head("GET /")).read().body(), text -> !text.equals("busy"));
    site.route(route);

    assertThat(body).contains("circuit breaker").doesNotContain("127.0.0.1");
    assertThat(site.call("GET /").body()).isEqualTo(body);
  }

  @Test
  @Tag("repeat")
  void hedge_overtakes_a_request_that_hangs() throws Exception {
    site.route("to: $A, policy: 'timeout=10min, hedges=1'");
    Wire client = site.connect();
    client.send(Site.head("GET /")).read(); // The first latency sets the hedging delay.
    AtomicBoolean isFirst = new AtomicBoolean(true);
    CountDownLatch dropped = new CountDownLatch(1);
    site.a.script =
        (request, wire) -> {
          if (!isFirst.getAndSet(false)) {
            wire.respond(200, request.body());
          } else {
            wire.rest();
            dropped.countDown();
          }
        };

    assertThat(client.send(post("PUT", 5)).read().body()).isEqualTo("xxxxx");
    dropped.await();
  }

  @Test
  void reload_keeps_pools_and_requests_in_flight_and_closes_what_is_unused() throws Exception {
    site.route("to: $A");
    Wire client = site.connect();
    client.send(Site.head("GET /")).read();
    site.route("to: $A, timeout: 5min");
    assertThatThrownBy(() -> site.route("to: 'https://127.0.0.1:1', tls: {trust: missing.pem}"))
        .isInstanceOf(GatewayConfigException.class);
    site.a.requests.clear();
    site.a.script = (request, wire) -> {};
    client.send(Site.head("GET /"));
    site.a.requests.take();

    site.route("to: $B");
    assertThat(site.a.connections).hasSize(1);
    site.a.connections.getFirst().respond(200, "late");

    assertThat(client.read().body()).isEqualTo("late");
    assertThat(client.send(Site.head("GET /")).read().body()).isEqualTo("b");
    site.a.closed.acquire();
  }

  @Test
  void connections_beyond_the_limit_are_closed_until_one_ends() throws Exception {
    site.configure("limits: {connections: 1}\nroutes: [{name: web, to: $A}]");
    Wire first = site.connect();
    first.send(Site.head("GET /")).read();

    assertThat(site.connect().send(Site.head("GET /")).rest()).isEmpty();
    assertThat(first.send(Site.head("GET /", "Connection: close")).rest())
        .startsWith("HTTP/1.1 200 ");
    String next =
        await()
            .until(
                () -> site.connect().send(Site.head("GET /", "Connection: close")).rest(),
                text -> !text.isEmpty());
    assertThat(next).startsWith("HTTP/1.1 200 ");
  }
}
