package io.quorate.etcd;

import static io.quorate.etcd.Client.bytes;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import io.quorate.etcd.api.CampaignRequest;
import io.quorate.etcd.api.LeaderRequest;
import io.quorate.etcd.api.LeaderResponse;
import io.quorate.etcd.api.LeaseRevokeRequest;
import io.quorate.etcd.api.LockRequest;
import io.quorate.etcd.api.LockResponse;
import io.quorate.etcd.api.ProclaimRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.ResignRequest;
import io.quorate.etcd.api.UnlockRequest;
import java.util.Iterator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Locks and elections. */
@Timeout(300)
class LockTest {
  private EtcdNode node;
  private Client client;

  @BeforeEach
  void start() throws Exception {
    node = EtcdNode.temporary();
    client = new Client(node.port());
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private ListenableFuture<LockResponse> lock(long lease) {
    return client
        .locks()
        .lock(LockRequest.newBuilder().setName(bytes("lock")).setLease(lease).build());
  }

  /** Waits until the lock has this many keys, counting the holder and the waiters. */
  private void awaitKeys(int count) {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(bytes("lock/"))
            .setRangeEnd(bytes("lock0"))
            .setCountOnly(true)
            .build();
    await().until(() -> client.keys().range(all).getCount(), found -> found == count);
  }

  @Test
  void a_lock_is_granted_in_request_order() throws Exception {
    long[] leases = {client.lease(60), client.lease(60), client.lease(60)};
    LockResponse first = lock(leases[0]).get();
    assertThat(first.getKey()).isEqualTo(bytes("lock/" + Long.toHexString(leases[0])));
    ListenableFuture<LockResponse> second = lock(leases[1]);
    awaitKeys(2);
    ListenableFuture<LockResponse> third = lock(leases[2]);
    awaitKeys(3);
    assertThat(second.isDone()).isFalse();

    client.locks().unlock(UnlockRequest.newBuilder().setKey(first.getKey()).build()).get();
    assertThat(second.get().getKey()).isNotEqualTo(first.getKey());
    assertThat(third.isDone()).isFalse();
    client.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(leases[1]).build());
    assertThat(third.get().getHeader().getRevision()).isEqualTo(6);
  }

  @Test
  void a_cancelled_waiter_leaves_the_queue() throws Exception {
    lock(client.lease(60)).get();
    ListenableFuture<LockResponse> waiting = lock(client.lease(60));
    awaitKeys(2);
    waiting.cancel(true);
    awaitKeys(1);
  }

  @Test
  void a_waiter_fails_when_its_lease_is_revoked() throws Exception {
    lock(client.lease(60)).get();
    long lease = client.lease(60);
    ListenableFuture<LockResponse> waiting = lock(lease);
    awaitKeys(2);
    client.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    assertThatThrownBy(waiting::get).hasMessageContaining("mutex: session is expired");
  }

  @Test
  void the_oldest_candidate_leads_until_it_resigns() {
    LeaderRequest election = LeaderRequest.newBuilder().setName(bytes("election")).build();
    assertThatThrownBy(() -> client.elections().leader(election))
        .hasMessage("UNKNOWN: election: no leader");
    var leader =
        client
            .elections()
            .campaign(
                CampaignRequest.newBuilder()
                    .setName(bytes("election"))
                    .setLease(client.lease(60))
                    .setValue(bytes("one"))
                    .build())
            .getLeader();
    var observed = client.elections().observe(election);
    assertThat(next(observed)).isEqualTo("one");
    client
        .elections()
        .proclaim(ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes("two")).build());
    assertThat(next(observed)).isEqualTo("two");
    assertThat(client.elections().leader(election).getKv().getKey()).isEqualTo(leader.getKey());

    client.elections().resign(ResignRequest.newBuilder().setLeader(leader).build());
    assertThatThrownBy(() ->
            client.elections().proclaim(ProclaimRequest.newBuilder().setLeader(leader).build()))
        .hasMessage("UNKNOWN: election: not leader");
    assertThatThrownBy(() -> client.elections().resign(ResignRequest.getDefaultInstance()))
        .hasMessage("UNKNOWN: \"leader\" field must be provided");
  }

  private static String next(Iterator<LeaderResponse> observed) {
    return observed.next().getKv().getValue().toStringUtf8();
  }
}
