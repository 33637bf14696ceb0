package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.RoundTripProxy;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Full and silent connections to gRPC services. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ServiceConnectionsTest {
  private static final int LOOPS = Runtime.getRuntime().availableProcessors();

  @TempDir Path files;

  @ParameterizedTest
  @ValueSource(strings = {"timeout: none", "policy: 'timeout=5min, limitMin=1000'"})
  void a_burst_of_streams_gets_further_connections_which_are_reused(String fields)
      throws Exception {
    try (Subscriptions service = new Subscriptions(2);
        Site site = new Site(files)) {
      site.shop("", fields, service.port());
      site.subscribe(10 * LOOPS);
      for (int i = 0; i < 20 * LOOPS; i++) {
        assertThat(site.call("GET /v1/items/tea").status()).isEqualTo(200);
      }
      assertThat(service.connections.get()).isLessThanOrEqualTo(6 * LOOPS + 1);
    }
  }

  @Test
  @Tag("extended")
  void a_silent_connection_to_one_server_of_two_is_replaced() throws Exception {
    try (Subscriptions first = new Subscriptions(100);
        Subscriptions second = new Subscriptions(100);
        RoundTripProxy network = new RoundTripProxy(second.port());
        Site site = new Site(files); ) {
      site.shop("", "timeout: 1s", first.port(), network.port());
      Wire client = site.connect();
      await()
          .until(() ->
              client.send(Subscriptions.post("before", 0)).read().status() == 200
                  && second.created.containsKey("before"));
      network.silence();
      await()
          .until(() ->
              client.send(Subscriptions.post("after", 0)).read().status() == 200
                  && second.created.containsKey("after"));
    }
  }

  /** The server would close the connection at the fourth PING. */
  @Test
  @Tag("extended")
  void a_slow_method_ends_no_stream() throws Exception {
    try (Subscriptions service = new Subscriptions(100);
        Site site = new Site(files)) {
      site.shop("", "timeout: 3s", service.port());
      List<Wire> streams = site.subscribe(LOOPS);
      Wire client = site.connect();
      for (int i = 0; i < 5; i++) {
        assertThat(client.send(Site.head("GET /v1/items/slow")).read().status()).isEqualTo(504);
      }
      service.broadcast("still here");
      for (Wire each : streams) {
        assertThat(each.chunk()).contains("still here");
      }
    }
  }
}
