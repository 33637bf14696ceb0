package io.quorate.compatibility.stored.etcd;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.etcd.api.ClusterGrpc;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.MaintenanceGrpc;
import io.quorate.etcd.api.MemberListRequest;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An etcd client on the generated stubs. */
record Etcd(ManagedChannel channel) implements AutoCloseable {
  /** Selects all keys if it is both the key and the end of a range. */
  static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  static Etcd at(int port) {
    return new Etcd(
        ManagedChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .maxInboundMessageSize(64 << 20)
            .build());
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  KVGrpc.KVBlockingStub keys() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  LeaseGrpc.LeaseBlockingStub leases() {
    return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  /** Returns the revision. */
  long put(String key, String value) {
    return put(key, value, 0);
  }

  long put(String key, String value, long lease) {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
    return keys().put(put.setLease(lease).build()).getHeader().getRevision();
  }

  /** Returns the value of a key, or an empty string if it does not exist. */
  String get(String key) {
    List<KeyValue> found =
        keys().range(RangeRequest.newBuilder().setKey(bytes(key)).build()).getKvsList();
    return found.isEmpty() ? "" : found.getFirst().getValue().toStringUtf8();
  }

  void reportMembers(Fixture fixture) {
    var list =
        ClusterGrpc.newBlockingStub(channel).memberList(MemberListRequest.getDefaultInstance());
    for (var member : list.getMembersList()) {
      fixture.report(
          "cluster %x has member %x, %s at %s"
              .formatted(
                  list.getHeader().getClusterId(),
                  member.getID(),
                  member.getName(),
                  member.getPeerURLsList()));
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
