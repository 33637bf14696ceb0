package io.quorate.etcd.server;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.etcd.api.Compare;
import io.quorate.etcd.api.Compare.CompareTarget;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.DeleteRangeResponse;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.LeaseGrantRequest;
import io.quorate.etcd.api.LeaseGrantResponse;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.TxnResponse;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchCreateRequest.FilterType;
import io.quorate.etcd.machine.Command;
import io.quorate.etcd.machine.EtcdMachine;
import io.quorate.etcd.machine.Group;
import io.quorate.etcd.machine.Quota;
import io.quorate.etcd.machine.RequestChecks;
import io.quorate.etcd.machine.Result;
import io.quorate.etcd.machine.WatchStream;
import io.quorate.etcd.store.KeyRange;
import io.quorate.etcd.store.Store;
import io.quorate.etcd.store.Version;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Gives callers their turn, one after the other: those of a lock, and the candidates of an
 * election. Each has a key under the same prefix. It is the turn of the oldest key, until that is
 * deleted, also by the end of its lease. Each caller waits for the key before its own, so that a
 * deletion wakes one of them.
 */
final class LockQueue {
  private static final int LEASE_SECONDS = 60;

  /**
   * A place in the queue.
   *
   * @param created the revision in which the key was created
   * @param entered the revision when the caller came
   * @param value of the key
   */
  record Place(ByteString key, long lease, long created, long entered, ByteString value) {}

  private final EtcdMachine machine;
  private final Group group;
  private final SpaceGuard quota;
  private final SecureRandom ids = new SecureRandom();

  LockQueue(EtcdMachine machine, Group group, SpaceGuard quota) {
    this.quota = quota;
    this.machine = machine;
    this.group = group;
  }

  /** The first key of a lock or an election; the last one is before {@link #to}. */
  static ByteString from(ByteString name) {
    return name.concat(ByteString.copyFromUtf8("/"));
  }

  static ByteString to(ByteString name) {
    return name.concat(ByteString.copyFromUtf8("0"));
  }

  private static KeyRange range(ByteString name) {
    return KeyRange.of(from(name).toByteArray(), to(name).toByteArray());
  }

  /**
   * Joins the queue. A caller that comes again with its lease keeps its place.
   *
   * @param lease 0 for a new one of 60 s
   */
  CompletableFuture<Place> enter(ByteString name, long lease, ByteString value) {
    if (lease == 0) {
      LeaseGrantRequest wanted =
          LeaseGrantRequest.newBuilder()
              .setID(ids.nextLong(1, Long.MAX_VALUE))
              .setTTL(LEASE_SECONDS)
              .build();
      return group
          .propose(Command.of(wanted))
          .thenApply(result -> Result.read(result, LeaseGrantResponse.parser()))
          .thenCompose(granted -> enter(name, granted.getID(), value));
    }
    ByteString key = from(name).concat(ByteString.copyFromUtf8(Long.toString(lease, 16)));
    TxnRequest.Builder enter =
        TxnRequest.newBuilder().addCompare(isCreated(key, 0)).addSuccess(put(key, lease, value));
    enter.addFailureBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key));
    return commit(enter.build())
        .thenApply(
            done -> {
              long now = done.getHeader().getRevision();
              if (done.getSucceeded()) {
                return new Place(key, lease, now, now, value);
              }
              KeyValue own = done.getResponses(0).getResponseRange().getKvs(0);
              return new Place(key, lease, own.getCreateRevision(), now, own.getValue());
            });
  }

  /** A comparison that holds if a key was created in a revision; 0: if it does not exist. */
  static Compare isCreated(ByteString key, long revision) {
    return Compare.newBuilder()
        .setTarget(CompareTarget.CREATE)
        .setKey(key)
        .setCreateRevision(revision)
        .build();
  }

  static RequestOp put(ByteString key, long lease, ByteString value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setLease(lease).setValue(value))
        .build();
  }

  CompletableFuture<TxnResponse> commit(TxnRequest request) {
    RequestChecks.check(request);
    return quota
        .propose(Quota.bytesOf(request), Command.of(request))
        .thenApply(result -> Result.read(result, TxnResponse.parser()));
  }

  CompletableFuture<DeleteRangeResponse> delete(ByteString key) {
    return group
        .propose(Command.of(DeleteRangeRequest.newBuilder().setKey(key).build()))
        .thenApply(result -> Result.read(result, DeleteRangeResponse.parser()));
  }

  /**
   * Waits for the turn of a place.
   *
   * @param gone completes when nobody waits any more: then the place is given up
   * @return the revision at that time; fails if the key does not exist any more
   */
  CompletableFuture<Long> await(ByteString name, Place place, CompletableFuture<Void> gone) {
    return group
        .read(() -> before(name, place))
        .thenCompose(
            before ->
                before.key.isEmpty()
                    ? CompletableFuture.completedFuture(before.revision)
                    : deletion(before, place.key, gone)
                        .thenCompose(deleted -> await(name, place, gone)));
  }

  /**
   * The place before another one.
   *
   * @param key empty if there is none
   * @param revision when this was so
   */
  private record Before(ByteString key, long revision) {}

  private Before before(ByteString name, Place place) {
    Store store = machine.keys().latest();
    Version own = store.get(place.key.toByteArray());
    if (own == null || own.created() != place.created) {
      throw Status.UNKNOWN.withDescription("mutex: session is expired").asRuntimeException();
    }
    Version[] before = {null};
    store.visit(
        range(name),
        store.revision(),
        each -> {
          if (each.created() < place.created
              && (before[0] == null || each.created() > before[0].created())) {
            before[0] = each;
          }
          return true;
        });
    return new Before(
        before[0] == null ? ByteString.EMPTY : ByteString.copyFrom(before[0].key()),
        store.revision());
  }

  /** The oldest key of an election; null if there is none. */
  static @Nullable Version first(Store store, ByteString name) {
    Version[] first = {null};
    store.visit(
        range(name),
        store.revision(),
        each -> {
          if (first[0] == null || each.created() < first[0].created()) {
            first[0] = each;
          }
          return true;
        });
    return first[0];
  }

  static KeyValue keyValue(Version version) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFrom(version.key()))
        .setValue(ByteString.copyFrom(version.value()))
        .setCreateRevision(version.created())
        .setModRevision(version.modified())
        .setVersion(version.number())
        .setLease(version.lease())
        .build();
  }

  /** Completes when one of two keys is deleted. */
  private CompletableFuture<Void> deletion(
      Before before, ByteString own, CompletableFuture<Void> gone) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    group.execute(
        () -> {
          WatchStream stream =
              Signal.on(
                  machine.watches(),
                  () -> result.complete(null),
                  deletion(before.key, before.revision),
                  deletion(own, before.revision));
          var unused = result.whenComplete((done, failed) -> group.execute(stream::close));
        });
    var unused = gone.thenRun(() -> result.cancel(false));
    return result;
  }

  private static WatchCreateRequest deletion(ByteString key, long after) {
    return WatchCreateRequest.newBuilder()
        .setKey(key)
        .setStartRevision(after + 1)
        .addFilters(FilterType.NOPUT)
        .build();
  }
}
