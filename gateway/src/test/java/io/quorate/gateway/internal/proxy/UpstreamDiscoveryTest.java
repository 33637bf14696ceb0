package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.EtcdNode;
import io.quorate.gateway.internal.health.Visits;
import io.quorate.gateway.internal.http.TlsIdentity;
import io.quorate.harness.Ports;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import io.quorate.testkit.tls.Certificates;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How endpoints are found, weighted and verified. */
@Timeout(300)
class UpstreamDiscoveryTest {
  private static InetAddress loopback(int last) throws UnknownHostException {
    return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
  }

  @Test
  void name_is_resolved_again_and_keeps_its_addresses_while_dns_fails() throws Exception {
    HttpTarget target = HttpTarget.parse("dns:///web:8080", false);
    BlockingQueue<List<InetAddress>> answers = new SynchronousQueue<>();
    Discovery.Resolver resolver =
        host -> {
          try {
            List<InetAddress> answer = answers.take();
            if (!answer.isEmpty()) {
              return answer.toArray(InetAddress[]::new);
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
          throw new UnknownHostException(host);
        };
    Upstream upstream =
        new Upstream(target, null, new Discovery(target, null, resolver, Duration.ZERO));
    Supplier<InetAddress> next =
        () ->
            requireNonNull(upstream.pick(new Visits(() -> false), List.of()))
                .endpoint()
                .address()
                .getAddress();

    answers.put(List.of(loopback(1), loopback(2)));
    answers.put(List.of());
    answers.put(List.of()); // Taken only after the failure before it has been reported.
    assertThat(Stream.generate(next).limit(2)).containsExactlyInAnyOrder(loopback(1), loopback(2));

    answers.put(List.of(loopback(3)));
    answers.put(List.of());
    assertThat(Stream.generate(next).limit(2)).containsOnly(loopback(3));
    upstream.close();
    answers.offer(List.of());
  }

  @Test
  @Tag("repeat")
  void registry_supplies_instances_by_version_and_weight(@TempDir Path files) throws Exception {
    try (EtcdNode etcd = EtcdNode.temporary();
        Registry registry =
            Registry.connect(
                EtcdAddress.of(etcd.endpoint()),
                RegistryConfig.defaults()
                    .ttl(Duration.ofMinutes(10))
                    .timeout(Duration.ofMinutes(1)));
        Site site = new Site(files)) {
      Instance web = Instance.of("web", "127.0.0.1");
      registry.register(web.port("http", site.a.port()).weight(300)).published().get();
      registry.register(web.port("http", site.b.port()).metadata("version", "2")).published().get();
      registry.register(web.port(Instance.GRPC, Ports.reserve())).published().get();
      site.configure(
          """
          etcd: %s
          routes:
            - {name: all, to: "registry:///web"}
            - {name: second, path: /2, to: "registry:///web?version=2"}
            - {name: third, path: /3, to: "registry:///web?version=3"}
          """
              .formatted(etcd.endpoint()));
      Wire client = site.connect();
      // A route responds with 503 while the registry is slower than the gateway's timeout.
      for (String request : List.of("GET /", "GET /2")) {
        await().until(() -> client.send(Site.head(request)).read().status() != 503);
      }
      site.a.requests.clear();
      for (int i = 0; i < 100; i++) {
        assertThat(client.send(Site.head("GET /")).read().status()).isEqualTo(200);
      }
      assertThat(site.a.requests.size()).isBetween(73, 77);
      for (int i = 0; i < 5; i++) {
        assertThat(client.send(Site.head("GET /2")).read().body()).isEqualTo("b");
      }
      assertThat(site.call("GET /3").status()).isEqualTo(503);

      registry
          .register(web.port("http", site.a.port()).id("new").metadata("version", "3"))
          .published()
          .get();
      Wire.Message response =
          await().until(() -> client.send(Site.head("GET /3")).read(), got -> got.status() != 503);
      assertThat(response.body()).isEqualTo("a");
    }
  }

  @Tag("integration")
  @Test
  void tls_verifies_issuer_and_name_and_presents_the_certificate_of_the_gateway(@TempDir Path files)
      throws Exception {
    Certificates.make(files, "web", "dns:web.internal");
    try (RawUpstream secure = new RawUpstream("secure", mutualTlsListener(files));
        Site site = new Site(files)) {
      site.configure(
          """
          routes:
            - {name: a, path: /right, to: URL, tls: {OWN, trust: web.crt, name: web.internal}}
            - {name: b, path: /name, to: URL, tls: {OWN, trust: web.crt}}
            - {name: c, path: /issuer, to: URL, tls: {OWN, name: web.internal}}
            - {name: d, path: /anonymous, to: URL, tls: {trust: web.crt, name: web.internal}}
          """
              .replace("URL", "https://127.0.0.1:" + secure.port())
              .replace("OWN", "certificates: web.crt, key: web.key"));
      Wire client = site.connect();

      assertThat(client.send(Site.head("GET /right")).read().body()).isEqualTo("secure");
      assertThat(client.send(Site.head("GET /right")).read().body()).isEqualTo("secure");
      assertThat(secure.connections).hasSize(1);
      for (String path : List.of("/name", "/issuer", "/anonymous")) {
        assertThat(site.call("GET " + path).status()).as(path).isEqualTo(502);
      }
      assertThat(secure.requests).hasSize(2);
    }
  }

  private static ServerSocket mutualTlsListener(Path files) throws Exception {
    TlsIdentity identity = TlsIdentity.read(files.resolve("web.crt"), files.resolve("web.key"));
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry(
        "web", identity.key(), new char[0], identity.chain().toArray(Certificate[]::new));
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, new char[0]);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    SSLServerSocket listener =
        (SSLServerSocket)
            context
                .getServerSocketFactory()
                .createServerSocket(0, 50, InetAddress.getLoopbackAddress());
    listener.setNeedClientAuth(true);
    return listener;
  }

  @Tag("integration")
  @Test
  void post_on_a_new_tls_connection_is_sent_once(@TempDir Path files) throws Exception {
    Certificates.make(files, "web", "dns:web.internal");
    try (RawUpstream secure = new RawUpstream("secure", mutualTlsListener(files));
        Site site = new Site(files)) {
      secure.script =
          (request, wire) ->
              wire.send("HTTP/1.1 200 OK|Connection: close|Content-Length: 0||").close();
      site.route(
          "to: 'https://127.0.0.1:%d', tls: {certificates: web.crt, key: web.key, trust: web.crt, name: web.internal}"
              .formatted(secure.port()));
      for (int i = 0; i < 50; i++) {
        assertThat(
                site.connect()
                    .send(Site.head("POST /", "Content-Length: 5000") + "x".repeat(5_000))
                    .read()
                    .status())
            .isEqualTo(200);
      }
      assertThat(secure.requests).hasSize(50);
    }
  }
}
