package io.quorate.etcd;

import static io.quorate.etcd.Client.bytes;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.quorate.etcd.api.ClusterGrpc;
import io.quorate.etcd.api.HashKVRequest;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.LeaseTimeToLiveRequest;
import io.quorate.etcd.api.MemberListRequest;
import io.quorate.etcd.api.MoveLeaderRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.StatusRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class EtcdClusterTest {
  private static int other(EtcdCluster cluster, int node) {
    return node % cluster.size() + 1;
  }

  @Test
  void nothing_is_lost_when_each_node_is_killed_in_turn() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(3)) {
      for (int round = 1; round <= 3; round++) {
        int killed = cluster.leader();
        cluster.kill(killed);
        try (Client client = new Client(cluster.port(other(cluster, killed)))) {
          client.put("round" + round, "done");
        }
        cluster.restart(killed);
        try (Client client = new Client(cluster.port(killed))) {
          for (int earlier = 1; earlier <= round; earlier++) {
            assertThat(client.get("round" + earlier)).isEqualTo("done");
          }
        }
      }
    }
  }

  @Test
  @Tag("integration")
  void a_cluster_restarts_with_the_data_in_its_directory(@TempDir Path directory) throws Exception {
    for (int start = 0; start < 2; start++) {
      try (EtcdCluster cluster = EtcdCluster.start(3, directory);
          Client client = new Client(cluster.port(2))) {
        assertThat(client.get("key")).isEqualTo(start == 0 ? null : "value");
        client.put("key", "value");
      }
    }
  }

  @Test
  @Tag("integration")
  void a_paused_node_does_not_respond_until_it_is_resumed() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(3)) {
      int paused = cluster.leader();
      cluster.pause(paused);
      int next = cluster.leader();
      assertThat(next).isNotEqualTo(paused);
      try (Client otherClient = new Client(cluster.port(paused));
          Client leaderClient = new Client(cluster.port(next))) {
        long revision = leaderClient.put("key", "value");
        var local = RangeRequest.newBuilder().setKey(bytes("key")).setSerializable(true).build();
        var late = KVGrpc.newFutureStub(otherClient.channel).range(local);
        assertThat(late.isDone()).isFalse();
        cluster.resume(paused);
        assertThat(late.get()).isNotNull();
        assertThat(otherClient.get("key")).isEqualTo("value");
        assertThat(revision).isEqualTo(2);
      }
    }
  }

  @Tag("integration")
  @Test
  void a_node_without_a_majority_refuses_to_write() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(3)) {
      int leader = cluster.leader();
      int one = other(cluster, leader);
      int another = other(cluster, one);
      cluster.cut(leader, one);
      cluster.cut(leader, another);
      int next = cluster.leader();
      assertThat(next).isNotEqualTo(leader);
      try (Client isolated = new Client(cluster.port(leader));
          Client majority = new Client(cluster.port(next))) {
        majority.put("key", "value");
        assertThatThrownBy(() -> isolated.put("key", "other"))
            .isInstanceOf(StatusRuntimeException.class)
            .hasMessageContaining("UNAVAILABLE: etcdserver: ");
        cluster.heal();
        assertThat(isolated.get("key")).isEqualTo("value");
      }
    }
  }

  @Test
  void a_follower_reports_the_members_and_the_ttl_of_a_lease() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(3)) {
      int follower = other(cluster, cluster.leader());
      try (Client client = new Client(cluster.port(follower))) {
        long lease = client.lease(1_000);
        var left =
            client
                .leases()
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build());
        assertThat(left.getTTL()).isBetween(900L, 1_000L);
        assertThat(left.getGrantedTTL()).isEqualTo(1_000);
        var members = ClusterGrpc.newBlockingStub(client.channel);
        await()
            .untilAsserted(() ->
                assertThat(
                        members
                            .memberList(MemberListRequest.getDefaultInstance())
                            .getMembersList()
                            .stream()
                            .flatMap(each -> each.getClientURLsList().stream()))
                    .isEqualTo(cluster.endpoints()));
        cluster.expireLeases();
        assertThat(
                client
                    .leases()
                    .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
                    .getTTL())
            .isEqualTo(-1);
      }
    }
  }

  @Test
  @Tag("integration")
  void leadership_can_be_moved_by_the_leader_only(@TempDir Path directory) throws Exception {
    try (SteadyCluster cluster = new SteadyCluster(directory)) {
      int next = 2;
      try (Client otherClient = new Client(cluster.port(next));
          Client leaderClient = new Client(cluster.port(1))) {
        MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(next).build();
        assertThatThrownBy(() -> otherClient.maintenance().moveLeader(move))
            .hasMessage("FAILED_PRECONDITION: etcdserver: not leader");
        assertThatThrownBy(() ->
                leaderClient.maintenance().moveLeader(move.toBuilder().setTargetID(99).build()))
            .hasMessage("FAILED_PRECONDITION: etcdserver: bad leader transferee");
        assertThat(leaderClient.maintenance().moveLeader(move)).isNotNull();
        assertThat(otherClient.maintenance().status(StatusRequest.getDefaultInstance()).getLeader())
            .isEqualTo(next);
      }
    }
  }

  @Test
  @Tag("integration")
  void nodes_have_the_same_hash_at_a_revision() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(3);
        Client client = new Client(cluster.port(1))) {
      for (int i = 0; i < 50; i++) {
        client.put("key" + i % 7, "value" + i);
      }
      cluster.compact();
      long revision = client.put("key", "value");
      client.put("key", "later");
      assertThat(
              IntStream.rangeClosed(1, 3)
                  .mapToObj(node -> hash(cluster.port(node), revision))
                  .distinct())
          .hasSize(1);
    }
  }

  private static int hash(int port, long revision) {
    try (Client client = new Client(port)) {
      client.get("key"); // A linearizable read makes this node catch up.
      return client
          .maintenance()
          .hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
          .getHash();
    }
  }

  private static RangeRequest local(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key)).setSerializable(true).build();
  }

  @Tag("integration")
  @Test
  void a_client_of_a_follower_reads_its_own_writes() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(3);
        Client client = new Client(cluster.port(other(cluster, cluster.leader())))) {
      for (int i = 0; i < 80; i++) {
        long revision = client.put("key", "value");
        assertThat(client.keys().range(local("key")).getKvs(0).getModRevision())
            .isEqualTo(revision);
      }
    }
  }

  @Test
  @Tag("integration")
  void a_restarted_node_serves_nothing_before_it_has_recovered() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(3)) {
      try (Client client = new Client(cluster.port(1))) {
        client.put("key", "value");
      }
      IntStream.rangeClosed(1, 3).forEach(cluster::kill);
      cluster.restart(1);
      try (Client client = new Client(cluster.port(1))) {
        assertThatThrownBy(
                () -> client.keys().withDeadlineAfter(Duration.ofMillis(300)).range(local("key")))
            .hasMessageMatching("(?s)(DEADLINE_EXCEEDED|UNAVAILABLE).*");
        var held = KVGrpc.newFutureStub(client.channel).range(local("key"));
        cluster.heal();
        assertThat(held.get().getCount()).isOne();
      }
    }
  }

  @Tag("long")
  @Test
  void a_call_to_a_restarted_node_without_a_quorum_fails_as_unavailable() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(2)) {
      IntStream.rangeClosed(1, 2).forEach(cluster::kill);
      cluster.restart(1);
      try (Client client = new Client(cluster.port(1))) {
        assertThatThrownBy(() -> client.keys().range(local("key")))
            .hasMessage("UNAVAILABLE: etcdserver: no leader");
      }
    }
  }

  @Test
  void invalid_sizes_node_numbers_and_node_states_are_rejected() throws Exception {
    assertThatThrownBy(() -> EtcdCluster.start(0)).hasMessage("nodes: 0 (expected: 1..7)");
    try (EtcdCluster cluster = EtcdCluster.start(1)) {
      assertThatThrownBy(() -> cluster.kill(2)).hasMessage("node: 2 (expected: 1..1)");
      assertThatThrownBy(() -> cluster.restart(1))
          .hasMessage("node 1 is running; call kill() first");
      cluster.kill(1);
      assertThatThrownBy(() -> cluster.pause(1))
          .hasMessage("node 1 is killed; call restart() first");
    }
  }

  @Test
  void a_range_with_the_largest_limit_returns_its_keys() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(1);
        Client client = new Client(cluster.port(cluster.leader()))) {
      client.put("key", "value");
      var found =
          client
              .keys()
              .range(
                  RangeRequest.newBuilder()
                      .setKey(Client.bytes("key"))
                      .setLimit(Long.MAX_VALUE)
                      .build());
      assertThat(found.getKvsList()).hasSize(1);
      assertThat(found.getMore()).isFalse();
    }
  }
}
