package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Requests while {@code limits.buffers} is used up. 1 MiB holds the windows of 16 streams. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FullBudgetTest {
  private static final String LIMITS = "limits: {buffers: 1MiB, idle: 1h}";

  @TempDir Path files;

  @Test
  @Tag("integration")
  void streams_wait_until_idle_ones_release_their_windows_and_all_survive_a_broadcast()
      throws Exception {
    try (Subscriptions service = new Subscriptions(1_000);
        Site site = new Site(files)) {
      site.shop(LIMITS, "timeout: none", service.port());
      List<Wire> streams = site.subscribe(30);
      await().until(() -> service.streams.size() == 30);
      for (int i = 0; i < 10; i++) {
        service.broadcast("x".repeat(3_000));
        for (Wire each : streams) {
          assertThat(each.chunk()).contains("xxx");
        }
      }
    }
  }

  @Test
  void a_post_gets_503_only_if_the_service_has_not_seen_it() throws Exception {
    try (Subscriptions service = new Subscriptions(1_000);
        Site site = new Site(files)) {
      site.shop("limits: {buffers: 16MiB}", "timeout: 3s", service.port());
      List<Wire> clients = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        clients.add(site.connect().send(Subscriptions.post("n" + i, 3 << 20)));
      }
      List<Integer> statuses = new ArrayList<>();
      for (Wire each : clients) {
        statuses.add(each.head().status());
      }
      assertThat(statuses).isSubsetOf(200, 500, 503, 504).anyMatch(status -> status != 200);
      service
          .created
          .keySet()
          .forEach(
              id -> assertThat(statuses.get(Integer.parseInt(id.substring(1)))).isNotEqualTo(503));
    }
  }

  @Test
  @Tag("integration")
  void a_post_with_a_large_response_waits_for_room() throws Exception {
    try (Subscriptions service = new Subscriptions(1_000);
        Site site = new Site(files)) {
      site.shop(LIMITS, "timeout: none", service.port());
      String post = Subscriptions.post("large", 100_000);
      assertThat(site.connect().send(post).read().status()).isEqualTo(200);
      site.subscribe(16);
      assertThat(site.connect().send(post).read().status()).isEqualTo(200);
    }
  }

  @Test
  void a_large_response_does_not_limit_the_concurrency_of_its_method() throws Exception {
    try (Subscriptions service = new Subscriptions(1_000);
        Site site = new Site(files)) {
      site.shop(LIMITS, "timeout: none", service.port());
      assertThat(site.connect().send(Subscriptions.post("large", 200_000)).read().status())
          .isEqualTo(200);
      service.gate = new CompletableFuture<>();
      List<Wire> clients = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        clients.add(site.connect().send(Subscriptions.post("n" + i, 5)));
      }
      await().until(() -> service.created.size() == 51);
      service.gate.complete(null);
      for (Wire each : clients) {
        assertThat(each.read().status()).isEqualTo(200);
      }
    }
  }
}
