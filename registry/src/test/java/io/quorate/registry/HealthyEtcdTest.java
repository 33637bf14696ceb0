package io.quorate.registry;

import io.quorate.etcd.EtcdCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** The {@link HealthyEtcdScenarios} on three members of Quorate's etcd. */
@Tag("integration")
final class HealthyEtcdTest extends HealthyEtcdScenarios {
  private static EtcdCluster etcd;

  @BeforeAll
  static void start() throws IOException {
    etcd = EtcdCluster.start(3);
    etcd.leader();
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  @Override
  List<String> endpoints() {
    return etcd.endpoints();
  }
}
