package io.quorate.etcd.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.Client;
import io.quorate.etcd.EtcdCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(300)
class EtcdExtensionTest {
  @RegisterExtension static final EtcdExtension SHARED = EtcdExtension.of(3);

  private static EtcdCluster first;

  @RegisterExtension final EtcdExtension own = EtcdExtension.of(1);

  @RepeatedTest(2)
  void each_test_begins_with_an_empty_cluster_of_running_nodes() {
    try (Client client = new Client(SHARED.cluster().port(1))) {
      assertThat(client.get("key")).isNull();
      client.put("key", "value");
    }
    SHARED.cluster().kill(2);
    try (Client client = new Client(own.cluster().port(1))) {
      assertThat(client.put("key", "value")).isEqualTo(2);
    }
  }

  @BeforeAll
  static void remember() {
    first = SHARED.cluster();
  }

  @AfterAll
  static void the_cluster_outlives_the_nested_classes() {
    assertThat(first.leader()).isPositive();
  }

  @Nested
  class Inner {
    @RepeatedTest(2)
    void a_nested_class_shares_the_cluster_and_it_is_cleared_before_each_test() {
      assertThat(SHARED.cluster()).isSameAs(first);
      try (Client client = new Client(first.port(1))) {
        assertThat(client.get("key")).isNull();
        client.put("key", "value");
      }
    }
  }
}
