package io.quorate.gateway.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A POST arrives just as its upstream closes an idle connection. Both events must fall into one
 * turn of an event loop to interfere, so the test provokes that for many upstreams.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("extended")
class KeepAliveRaceTest {
  private static final int UPSTREAMS = 48;
  private static final int ROUNDS = 5;

  /** Longer than a connection may have been idle to carry a request that cannot be repeated. */
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(2);

  @Test
  void a_post_that_meets_a_keep_alive_timeout_succeeds(@TempDir Path files) throws Exception {
    List<RawUpstream> upstreams = new ArrayList<>();
    try (Site site = new Site(files)) {
      List<Wire> clients = new ArrayList<>();
      for (int i = 0; i < UPSTREAMS; i++) {
        upstreams.add(new RawUpstream("ok"));
      }
      String route = "{name: r%d, path: /r%1$d, to: '%s', timeout: 5min}";
      site.configure(
          IntStream.range(0, UPSTREAMS)
              .mapToObj(i -> route.formatted(i, upstreams.get(i).url()))
              .collect(Collectors.joining(", ", "routes: [", "]")));
      for (int i = 0; i < UPSTREAMS; i++) {
        clients.add(site.connect());
      }

      for (int round = 0; round < ROUNDS; round++) {
        for (int i = 0; i < UPSTREAMS; i++) {
          List<Wire> idle = List.copyOf(upstreams.get(i).connections);
          clients.get(i).send(Site.head("POST /r" + i, "Content-Length: 0"));
          for (Wire each : idle) {
            each.close();
          }
        }
        for (Wire client : clients) {
          assertThat(client.read().status()).isEqualTo(200);
        }
        Thread.sleep(KEEP_ALIVE);
      }
    } finally {
      for (RawUpstream each : upstreams) {
        each.close();
      }
    }
  }
}
