package io.quorate.registry;

import io.quorate.etcd.EtcdCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests failover between the members of a partitioned three-member etcd cluster. */
@Timeout(300)
@Tag("repeat")
class MembersTest {

  @Test
  @Tag("integration")
  void a_view_fails_over_from_a_partitioned_member() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(3)) {
      int follower = cluster.leader() % 3 + 1;
      int other = follower % 3 + 1;
      RegistryConfig config = RegistryConfig.defaults().watchTimeout(Duration.ofSeconds(1));
      EtcdAddress followerFirst =
          EtcdAddress.of(cluster.endpoints().get(follower - 1), cluster.endpoints().get(other - 1));
      try (Registry clients = Registry.connect(followerFirst, config);
          Registry servers =
              Registry.connect(EtcdAddress.of(cluster.endpoints().get(other - 1)), config)) {
        ServiceView view = clients.view("orders");
        for (int port = 1; port <= 50; port++) {
          servers.register(Instance.of("orders", "10.0.0.1").port("http", port));
          if (port == 25) {
            cluster.cut(follower, follower % 3 + 1);
            cluster.cut(follower, (follower + 1) % 3 + 1);
          }
        }
        // A JVM pause longer than the watch's liveness timeout makes the view briefly stale.
        view.when(
                seen -> seen.instances().size() == 50 && seen.freshness() instanceof Freshness.Live)
            .join();
      }
    }
  }
}
