package io.quorate.etcd.server;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.LockGrpc;
import io.quorate.etcd.api.LockRequest;
import io.quorate.etcd.api.LockResponse;
import io.quorate.etcd.api.UnlockRequest;
import io.quorate.etcd.api.UnlockResponse;
import io.quorate.etcd.machine.RequestChecks;
import java.util.concurrent.CompletableFuture;

/** Locks. A lock is free when its key is deleted, or its lease ends. */
final class LockService extends LockGrpc.LockImplBase {
  private final LockQueue turns;
  private final Calls calls;

  LockService(LockQueue turns, Calls calls) {
    this.turns = turns;
    this.calls = calls;
  }

  @Override
  public void lock(LockRequest request, StreamObserver<LockResponse> caller) {
    CompletableFuture<Void> gone = Calls.gone(caller);
    calls.answerAsClient(
        caller,
        () ->
            turns
                .enter(request.getName(), request.getLease(), ByteString.EMPTY)
                .thenCompose(place -> own(request.getName(), place, gone)));
  }

  private CompletableFuture<LockResponse> own(
      ByteString name, LockQueue.Place place, CompletableFuture<Void> gone) {
    return turns
        .await(name, place, gone)
        .whenComplete(
            (since, failed) -> {
              if (failed != null) {
                var unused = turns.delete(place.key());
              }
            })
        .thenApply(
            since ->
                LockResponse.newBuilder()
                    .setHeader(calls.header(since))
                    .setKey(place.key())
                    .build());
  }

  @Override
  public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> caller) {
    calls.answerAsClient(
        caller,
        () -> {
          RequestChecks.check(DeleteRangeRequest.newBuilder().setKey(request.getKey()).build());
          return turns
              .delete(request.getKey())
              .thenApply(
                  done ->
                      UnlockResponse.newBuilder()
                          .setHeader(calls.header(done.getHeader()))
                          .build());
        });
  }
}
