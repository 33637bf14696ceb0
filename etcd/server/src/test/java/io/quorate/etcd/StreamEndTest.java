package io.quorate.etcd;

import static io.quorate.etcd.Client.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.LeaseKeepAliveRequest;
import io.quorate.etcd.api.LockRequest;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchGrpc;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When streams end, and with which status: clients resume a watch only after UNAVAILABLE. */
@Timeout(300)
class StreamEndTest {
  private static BlockingClientCall<WatchRequest, WatchResponse> watch(Client client, long from)
      throws Exception {
    var stream = WatchGrpc.newBlockingV2Stub(client.channel).watch();
    var create = WatchCreateRequest.newBuilder().setKey(bytes("key")).setStartRevision(from);
    stream.write(WatchRequest.newBuilder().setCreateRequest(create).build());
    assertThat(stream.read().getCreated()).isTrue();
    return stream;
  }

  @Tag("integration")
  @Test
  void all_open_calls_fail_as_unavailable_when_the_node_stops() throws Exception {
    EtcdNode node = EtcdNode.temporary();
    try (Client client = new Client(node.port())) {
      var watch = watch(client, 0);
      var renewals = LeaseGrpc.newBlockingV2Stub(client.channel).leaseKeepAlive();
      LockRequest lock = LockRequest.newBuilder().setName(bytes("lock")).build();
      assertThat(client.locks().lock(lock).get().getKey()).isNotEmpty();
      var waiter = client.locks().lock(lock);
      renewals.write(LeaseKeepAliveRequest.newBuilder().setID(client.lease(100)).build());
      assertThat(renewals.read().getTTL()).isEqualTo(100);
      node.close();
      assertThatThrownBy(watch::read).hasMessageStartingWith("UNAVAILABLE");
      assertThatThrownBy(renewals::read).hasMessageStartingWith("UNAVAILABLE");
      assertThatThrownBy(waiter::get).cause().hasMessageStartingWith("UNAVAILABLE");
    } finally {
      node.close();
    }
  }

  @Test
  void a_watch_fails_as_unavailable_when_the_fake_stops() throws Exception {
    EtcdFake fake = EtcdFake.start();
    try (Client client = new Client(InProcessChannelBuilder.forName(fake.name()).build())) {
      var watch = watch(client, 0);
      fake.close();
      assertThatThrownBy(watch::read).hasMessageStartingWith("UNAVAILABLE");
    }
  }

  @Test
  void a_half_closed_stream_continues_while_it_has_a_watcher() throws Exception {
    try (EtcdFake fake = EtcdFake.start();
        Client client = new Client(fake.channel())) {
      var watch = watch(client, 0);
      watch.halfClose();
      client.put("key", "first");
      long latest = client.put("key", "second");
      assertThat(watch.read().getEvents(0).getKv().getValue()).isEqualTo(bytes("first"));

      client.keys().compact(CompactionRequest.newBuilder().setRevision(latest).build());
      var compacted = watch(client, 1);
      compacted.halfClose();
      assertThat(compacted.read().getCanceled()).isTrue();
      assertThat(compacted.read()).isNull();
    }
  }
}
