package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.internal.config.FileGateway;
import io.quorate.gateway.internal.http.BufferBudget;
import io.quorate.gateway.internal.http.Shutdown;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Response streams leave room for unary calls, and keep their deadlines during a drain. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StreamsAndCallsTest {
  private static final int MIB = 1 << 20;

  /** Connections are assigned in turn, so each event loop gets a stream. */
  private static final int STREAMS = Runtime.getRuntime().availableProcessors();

  private final int status = Ports.reserve();
  private final List<Wire> clients = new ArrayList<>();
  private Subscriptions service;
  private RawUpstream web;
  private FileGateway gateway;

  /** Stands for the windows of busy streams. */
  private BufferBudget.Share reserved;

  @BeforeEach
  void start(@TempDir Path files) throws IOException {
    service = new Subscriptions(1_000);
    web = new RawUpstream("x".repeat(200_000));
    String yaml =
        """
        listen: 127.0.0.1:0
        status: 127.0.0.1:%d
        limits: {buffers: 16MiB}
        services: {name: shop.Shop, to: '127.0.0.1:%d', timeout: none, heartbeat: 1h}
        routes: {name: web, path: /files, to: '%s', timeout: none}
        """
            .formatted(status, service.port(), web.url());
    gateway =
        FileGateway.start(Files.writeString(files.resolve("gateway.yaml"), yaml), List.of(), null);
    reserved = gateway.server().buffers().new Share();
    int port = gateway.server().address().getPort();
    await().until(() -> ReplicasTest.get(port, "/v1/items/tea").status() == 200);
  }

  @AfterEach
  void stop() throws IOException {
    for (Wire each : clients) {
      each.close();
    }
    gateway.close();
    service.close();
    web.close();
  }

  private Wire send(String request) throws IOException {
    clients.add(
        new Wire(
            new Socket(InetAddress.getLoopbackAddress(), gateway.server().address().getPort())));
    return clients.getLast().send(request);
  }

  private void awaitInFlight(int count) {
    await()
        .until(() ->
            ReplicasTest.get(status, "/metrics")
                .body()
                .contains("requests_in_flight " + count + ".0"));
  }

  private List<Wire> waitingStreams() throws IOException {
    awaitInFlight(0);
    reserved.set(12 * MIB);
    List<Wire> streams = new ArrayList<>();
    for (int i = 0; i < STREAMS; i++) {
      streams.add(send(Subscriptions.WATCH));
    }
    awaitInFlight(STREAMS);
    return streams;
  }

  private void assertStillWaiting(List<Wire> streams) throws IOException {
    assertThat(service.streams).isEmpty();
    reserved.set(0);
    for (Wire each : streams) {
      assertThat(each.head().status()).isEqualTo(200);
    }
  }

  @Test
  void large_responses_fit_while_streams_wait_for_their_windows() throws Exception {
    List<Wire> streams = waitingStreams();

    assertThat(send(Site.head("GET /files/a")).read().status()).isEqualTo(200);
    assertThat(send(Site.head("GET /v1/items/a/picture")).read().status()).isEqualTo(200);
    assertThat(send(Subscriptions.post("large", 100_000)).read().status()).isEqualTo(200);
    assertThat(send(Subscriptions.post("small", 5)).read().status()).isEqualTo(200);
    assertStillWaiting(streams);
  }

  @Test
  void a_waiting_unary_call_overtakes_waiting_streams() throws Exception {
    assertThat(send(Subscriptions.post("large", 100_000)).read().status()).isEqualTo(200);
    List<Wire> streams = waitingStreams();
    reserved.set(13 * MIB);
    Wire post = send(Subscriptions.post("small", 5));
    awaitInFlight(STREAMS + 1);
    assertThat(service.created).doesNotContainKey("small");

    reserved.set(12 * MIB);

    assertThat(post.read().status()).isEqualTo(200);
    assertStillWaiting(streams);
  }

  @Test
  void the_drain_spares_only_a_stream_whose_deadline_falls_within_it() throws Exception {
    Wire beyond = send(Site.head("GET /v1/items:watch", "grpc-timeout: 1H"));
    Wire.Message beyondHead = beyond.head();
    Wire within = send(Site.head("GET /v1/items:watch", "grpc-timeout: 2S"));
    Wire.Message withinHead = within.head();

    gateway.server().drain(new Shutdown(Duration.ZERO, Duration.ofSeconds(2), true));

    assertThat(beyond.body(beyondHead).body()).contains("shutting down");
    assertThat(within.body(withinHead).body()).contains("\"code\":4");
  }
}
