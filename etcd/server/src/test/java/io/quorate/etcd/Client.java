package io.quorate.etcd;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.etcd.api.ElectionGrpc;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KVGrpc.KVBlockingStub;
import io.quorate.etcd.api.LeaseGrantRequest;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.LockGrpc;
import io.quorate.etcd.api.MaintenanceGrpc;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A test client for one node: gRPC stubs with a deadline, and shortcuts for common calls. */
public final class Client implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 30;

  public final ManagedChannel channel;

  public Client(int port) {
    this(ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build());
  }

  public Client(ManagedChannel channel) {
    this.channel = channel;
  }

  public static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  public KVBlockingStub keys() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  public LeaseGrpc.LeaseBlockingStub leases() {
    return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return MaintenanceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  public LockGrpc.LockFutureStub locks() {
    return LockGrpc.newFutureStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  public ElectionGrpc.ElectionBlockingStub elections() {
    return ElectionGrpc.newBlockingStub(channel)
        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /** Returns the revision. */
  public long put(String key, String value) {
    return keys()
        .put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build())
        .getHeader()
        .getRevision();
  }

  /** The value of a key; null if there is none. */
  public @Nullable String get(String key) {
    var found = keys().range(RangeRequest.newBuilder().setKey(bytes(key)).build());
    return found.getKvsCount() == 0 ? null : found.getKvs(0).getValue().toStringUtf8();
  }

  public long lease(long seconds) {
    return leases().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build()).getID();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
