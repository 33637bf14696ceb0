package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.etcd.EtcdNode;
import io.quorate.gateway.GatewayConfigException;
import io.quorate.harness.Ports;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The delay and the drain of {@code shutdown}. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReplicaSettingsTest {
  @TempDir Path files;

  @Test
  void during_the_delay_the_checks_fail_and_requests_succeed() throws Exception {
    int status = Ports.reserve();
    try (Site site = new Site(files)) {
      site.configure(
          "status: 127.0.0.1:" + status + "\nshutdown: {delay: 1h}\nroutes: {name: web, to: $A}");
      assertThat(ReplicasTest.get(status, "/ready").status()).isEqualTo(200);
      assertThat(site.call("GET /ready").body()).isEqualTo("a");
      Thread closing = Thread.ofPlatform().start(site.gateway()::close);
      await().until(() -> site.call("GET /").all("connection").contains("close"));
      assertThat(ReplicasTest.get(status, "/ready").status()).isEqualTo(503);
      assertThat(ReplicasTest.get(status, "/health").status()).isEqualTo(503);
      assertThat(site.call("GET /").status()).isEqualTo(200);
      closing.interrupt();
      closing.join();
    }
  }

  @Test
  @Tag("integration")
  void the_drain_ends_event_streams_so_that_browsers_reconnect() throws Exception {
    try (Subscriptions service = new Subscriptions(100);
        Site site = new Site(files)) {
      site.a.script =
          (request, wire) ->
              wire.send("HTTP/1.1 200 OK|Content-Type: text/event-stream; charset=utf-8||");
      site.shop(
          "shutdown: {delay: 0s, drain: 5s}\nroutes: {name: web, to: $A}",
          "timeout: none",
          service.port());
      Wire begun = site.subscribe(1).getFirst();
      Wire quiet = site.connect().send(Subscriptions.WATCH.replace(":watch", ":watch?count=-1"));
      Wire proxied = site.connect().send(Site.head("GET /events"));
      Wire.Message head = proxied.head();
      await().until(() -> service.streams.size() == 2);

      site.gateway().close();

      assertThat(begun.rest()).contains("shutting down").doesNotContain("event: end");
      assertThat(quiet.read().status()).isEqualTo(200);
      assertThat(proxied.body(head).body()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "shutdown: {drain: 0s}|shutdown.drain",
        "shutdown: {delay: -1s}|shutdown.delay",
        "redis: http://:secret@a|redis://",
        "redis: redis://:secret@a:70000|redis://",
        "redis: [redis://a, redis://b]|cluster: true",
        "redis: {url: redis://a/1, cluster: true}|0 in a cluster",
        "redis: {url: redis://a, cluster: true, sentinel: main}|cannot be combined with cluster",
        "redis: {url: redis://a, sentinel_password: secret}|sentinel: NAME",
        "redis: {url: [redis://a, rediss://b], sentinel: main}|the same scheme",
        "redis: {url: redis://a, tls: {}}|rediss://",
        "redis: {url: rediss://a, tls: {name: b}}|redis.tls.name",
        "redis: {url: rediss://a, tls: {trust: missing.pem}}|missing.pem",
        "etcd: {members: http://127.0.0.1:1, directory: gateway.yaml}|a directory"
      })
  void invalid_settings_of_replicas_are_rejected(String yaml, String rule) throws Exception {
    try (Site site = new Site(files)) {
      assertThatThrownBy(() -> site.configure(yaml + "\nroutes: {name: web, to: $A}"))
          .isInstanceOf(GatewayConfigException.class)
          .hasMessageContaining(rule)
          .hasMessageNotContaining("secret");
    }
  }

  @Test
  void an_http_route_prefers_the_healthy_instances_of_its_zone() throws Exception {
    int status = Ports.reserve();
    try (EtcdNode etcd = EtcdNode.temporary();
        Registry registry = Registry.connect(EtcdAddress.of(etcd.endpoint()));
        Site site = new Site(files)) {
      registry
          .register(Instance.of("web", "127.0.0.1").port("http", site.a.port()).zone("east"))
          .published()
          .join();
      registry
          .register(Instance.of("web", "127.0.0.1").port("http", site.b.port()).zone("west"))
          .published()
          .join();
      site.configure(
          "status: 127.0.0.1:%d\netcd: {members: %s, zone: west}\nroutes: {name: web, to: 'registry:///web'}"
              .formatted(status, etcd.endpoint()));
      await().until(() -> site.call("GET /").status() == 200);
      for (int i = 0; i < 10; i++) {
        assertThat(site.call("GET /").body()).isEqualTo("b");
      }
      site.b.close();
      await()
          .until(() ->
              site.call("GET /").body().equals("a")
                  && ReplicasTest.get(status, "/metrics").body().contains("endpoints_ejected 1.0"));
    }
  }
}
