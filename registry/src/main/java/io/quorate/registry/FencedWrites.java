package io.quorate.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.TxnResponse;
import io.quorate.registry.internal.Conditions;
import io.quorate.registry.internal.EtcdClient;
import io.quorate.registry.internal.EtcdError;
import io.quorate.registry.internal.EventLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The writes of one holder of a lock or leadership. Each is conditional on the revisions of the
 * lock's key, so etcd rejects it once the lock is gone.
 *
 * <p>A write that got no response may still reach etcd, and would then overwrite a later one. The
 * next write therefore also rewrites the lock's key, which invalidates the condition of every
 * request that is still in transit. Those that still have a caller are sent again.
 *
 * <p>Used on the {@link EventLoop}.
 */
final class FencedWrites {
  private final EtcdClient client;
  private final WriteOrder order;
  private final WaitQueue contender;
  private final long token;

  /** The mod revision of the lock's key, as far as it is known. */
  private long revision;

  /** The highest {@link #revision} that a write with an unknown outcome expects; 0 for none. */
  private long revisionInDoubt;

  FencedWrites(EtcdClient client, WriteOrder order, WaitQueue contender, long token) {
    this.client = client;
    this.order = order;
    this.contender = contender;
    this.token = token;
    revision = token;
  }

  /** Applies an operation on {@code key} before the release, and returns etcd's revision. */
  CompletableFuture<Long> write(ByteString key, RequestOp operation) {
    if (contender.isLeaving()) {
      return failedFuture(new LockLostException(token));
    }
    CompletableFuture<Long> written =
        order.add(key, operation.getSerializedSize(), () -> send(operation));
    contender.delayRelease(written);
    return written;
  }

  private CompletableFuture<Long> send(RequestOp operation) {
    if (contender.lost().isDone()) {
      return failedFuture(new LockLostException(token));
    }
    ByteString lock = contender.key();
    long expected = revision;
    boolean rewritesLock = expected <= revisionInDoubt;
    TxnRequest.Builder request =
        TxnRequest.newBuilder()
            .addCompare(Conditions.createdIn(lock, token))
            .addCompare(Conditions.writtenIn(lock, expected))
            .addSuccess(operation);
    if (rewritesLock) {
      request
          .addSuccessBuilder()
          .setRequestPut(
              PutRequest.newBuilder().setKey(lock).setIgnoreValue(true).setIgnoreLease(true));
    }
    request
        .addFailureBuilder()
        .setRequestRange(RangeRequest.newBuilder().setKey(lock).setKeysOnly(true));
    return client
        .write(lock, KVGrpc.getTxnMethod(), request.build())
        .whenComplete((response, failed) -> {
          if (failed != null && EtcdError.mayTakeEffectLater(failed)) {
            revisionInDoubt = Math.max(revisionInDoubt, expected);
          } else if (failed == null && response.getSucceeded() && rewritesLock) {
            revision = response.getHeader().getRevision();
          }
        })
        .thenCompose(response ->
            response.getSucceeded()
                ? completedFuture(response.getHeader().getRevision())
                : onConflict(response, operation));
  }

  /** Handles a failed condition: the lock is gone, or another write has rewritten its key. */
  private CompletableFuture<Long> onConflict(TxnResponse response, RequestOp operation) {
    List<KeyValue> found = response.getResponses(0).getResponseRange().getKvsList();
    if (found.isEmpty() || found.getFirst().getCreateRevision() != token) {
      return failedFuture(new LockLostException(token));
    }
    revision = found.getFirst().getModRevision();
    return send(operation);
  }
}
