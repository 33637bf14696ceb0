package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.TxnResponse;
import io.quorate.registry.internal.Conditions;
import io.quorate.registry.internal.EtcdClient;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that this process holds, or held: it is lost when the lease of the process could end, and
 * a process that was suspended notices that late. So what the lock protects has to be written with
 * its token: to etcd by {@link #put} and {@link #delete}, elsewhere by a comparison with {@link
 * #token}.
 *
 * <p><b>Threads.</b> All methods may be called by any thread; none waits for etcd.
 */
public final class HeldLock implements AutoCloseable {
  private final Results results;
  private final EtcdClient client;
  private final WaitQueue place;
  private final long token;
  private final Runnable leave;
  private volatile boolean isReleased;

  HeldLock(Results results, EtcdClient client, WaitQueue place, long token, Runnable leave) {
    this.results = results;
    this.client = client;
    this.place = place;
    this.token = token;
    this.leave = leave;
  }

  WaitQueue place() {
    return place;
  }

  /** The fencing token: greater than that of all who held the lock before. */
  public long token() {
    return token;
  }

  /**
   * Whether the lock was neither lost nor released. It looks at the time too: after a pause of the
   * process the answer is right at once, also before {@link #lost} has completed.
   */
  public boolean isHeld() {
    return !isReleased && !place.lost().isDone() && !place.isEnding();
  }

  /** Completes with the reason when the lock is lost, or may be soon; not when it is released. */
  public CompletableFuture<String> lost() {
    return results.of(place.lost());
  }

  /**
   * Writes a key of etcd, if nobody else has held the lock since.
   *
   * @return the revision; fails with a {@link LockLostException}
   */
  public CompletableFuture<Long> put(String key, byte[] value) {
    return commit(
        RequestOp.newBuilder()
            .setRequestPut(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setValue(ByteString.copyFrom(value)))
            .build());
  }

  /**
   * Deletes a key of etcd, if nobody else has held the lock since.
   *
   * @return the revision; fails with a {@link LockLostException}
   */
  public CompletableFuture<Long> delete(String key) {
    return commit(
        RequestOp.newBuilder()
            .setRequestDeleteRange(
                DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
            .build());
  }

  private CompletableFuture<Long> commit(RequestOp operation) {
    TxnRequest request =
        TxnRequest.newBuilder()
            .addCompare(Conditions.createdIn(place.key(), token))
            .addSuccess(operation)
            .build();
    CompletableFuture<TxnResponse> answer =
        results.ask(() -> client.call(KVGrpc.getTxnMethod(), request));
    CompletableFuture<Long> committed = new CompletableFuture<>();
    var unused =
        answer.whenComplete(
            (done, failed) -> {
              if (failed != null) {
                committed.completeExceptionally(failed);
              } else if (done.getSucceeded()) {
                committed.complete(done.getHeader().getRevision());
              } else {
                committed.completeExceptionally(new LockLostException(token));
              }
            });
    return committed;
  }

  /** Releases the lock. Idempotent. */
  @Override
  public void close() {
    isReleased = true;
    leave.run();
  }
}
