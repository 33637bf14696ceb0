package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.gateway.shop.GetItemRequest;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.ShopGrpc;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Canary routing by percentage, by sticky header and by header match. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CanaryTest {
  private static final String NEW = "of the new version";

  private final HttpClient client = HttpClient.newHttpClient();
  private Shop shop;
  private Server canaryServer;
  private Path file;

  @BeforeAll
  void start() throws Exception {
    shop = new Shop();
    canaryServer =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(
                new ShopGrpc.ShopImplBase() {
                  @Override
                  public void getItem(GetItemRequest request, StreamObserver<Item> response) {
                    response.onNext(Item.newBuilder().setNote(NEW).build());
                    response.onCompleted();
                  }
                })
            .build()
            .start();
  }

  @AfterAll
  void stop() {
    client.shutdownNow();
    canaryServer.shutdownNow();
    shop.close();
  }

  @BeforeEach
  void name(@TempDir Path directory) {
    file = directory.resolve("gateway.yaml");
  }

  private Path write(String canary) throws Exception {
    return Files.writeString(
        file,
        """
        listen: 127.0.0.1:0
        services:
          - name: shop.Shop
            to: dns:///127.0.0.1:%d
            canary: {to: 'dns:///127.0.0.1:%d'%s}
        """
            .formatted(shop.servicePort(), canaryServer.getPort(), canary));
  }

  private boolean reachesCanary(Gateway gateway, String header, String value) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + gateway.address().getPort() + "/v1/items/tea");
    HttpRequest request = HttpRequest.newBuilder(uri).header(header, value).build();
    return client.send(request, BodyHandlers.ofString()).body().contains(NEW);
  }

  private List<Integer> canaryUsers(Gateway gateway) {
    return IntStream.range(0, 400)
        .filter(user -> {
          try {
            return reachesCanary(gateway, "X-User", "user-" + user);
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        })
        .boxed()
        .toList();
  }

  @Tag("integration")
  @Test
  void users_stay_on_the_canary_when_its_percentage_grows() throws Exception {
    try (Gateway gateway = Shop.start(write(", percent: 10, by: x-user"))) {
      List<Integer> some = canaryUsers(gateway);
      assertThat(some).hasSizeBetween(20, 60);
      assertThat(canaryUsers(gateway)).isEqualTo(some);

      gateway.reload(write(", percent: 50, by: x-user"));
      assertThat(canaryUsers(gateway)).containsAll(some).hasSizeBetween(160, 240);

      gateway.reload(write(", percent: 0, by: x-user"));
      assertThat(canaryUsers(gateway)).isEmpty();
    }
  }

  @Test
  void a_header_chooses_the_new_version() throws Exception {
    try (Gateway gateway = Shop.start(write(", header: X-Canary=yes"))) {
      assertThat(reachesCanary(gateway, "x-canary", "yes")).isTrue();
      assertThat(reachesCanary(gateway, "x-canary", "no")).isFalse();
      gateway.reload(write(", header: x-canary"));
      assertThat(reachesCanary(gateway, "x-canary", "no")).isTrue();
      assertThat(reachesCanary(gateway, "x-other", "yes")).isFalse();
    }
  }

  @Test
  void calls_without_a_user_are_chosen_at_random() throws Exception {
    try (Gateway gateway = Shop.start(write(", percent: 50, by: x-user"))) {
      boolean first = reachesCanary(gateway, "x-other", "a");
      await().until(() -> reachesCanary(gateway, "x-other", "a") != first);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''                      | canary: selects no requests (expected: percent, header or both)",
        "', percent: 101'        | canary.percent: \"101\" (expected: a number from 0 to 100",
        "', percent: -1'         | canary.percent: \"-1\" (expected",
        "', percent: ten'        | canary.percent: \"ten\" (expected",
        "', percent: 0.00001'    | canary.percent: \"0.00001\" (expected",
        "', percent: 1, by: host' | canary.by: \"host\" (expected: the name of a header that",
        "', header: a b=c'       | canary.header: \"a b\" (expected",
        "', weight: 10'          | canary.weight: no such field",
      })
  void invalid_canary_is_rejected_with_its_position_in_the_file(String canary, String message)
      throws Exception {
    write(canary);
    assertThatThrownBy(() -> Gateway.start(file).close())
        .isInstanceOf(GatewayConfigException.class)
        .hasMessageStartingWith(file + ":5:")
        .hasMessageContaining(message);
  }

  @Test
  void canary_with_a_registry_target_requires_a_configured_registry() throws Exception {
    Files.writeString(
        write(", percent: 1"),
        Files.readString(file)
            .replace("dns:///127.0.0.1:" + canaryServer.getPort(), "registry:///shop"));
    assertThatThrownBy(() -> Gateway.start(file).close())
        .hasMessageContaining("canary.to: \"registry:///shop\" without a registry");
  }
}
