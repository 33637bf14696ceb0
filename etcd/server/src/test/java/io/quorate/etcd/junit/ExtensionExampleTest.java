package io.quorate.etcd.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.Client;
import io.quorate.etcd.EtcdCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(300)
class ExtensionExampleTest {
  // #region extension
  @RegisterExtension static final EtcdExtension ETCD = EtcdExtension.of(3);

  @Test
  void a_client_survives_the_loss_of_the_leader() {
    EtcdCluster cluster = ETCD.cluster();
    int killed = cluster.leader();
    cluster.kill(killed);
    try (Client client = new Client(cluster.port(killed % 3 + 1))) {
      client.put("key", "value");
      assertThat(client.get("key")).isEqualTo("value");
    }
  }

  // #endregion
}
