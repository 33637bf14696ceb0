package io.quorate.etcd.server;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.api.CampaignRequest;
import io.quorate.etcd.api.CampaignResponse;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.ElectionGrpc;
import io.quorate.etcd.api.LeaderKey;
import io.quorate.etcd.api.LeaderRequest;
import io.quorate.etcd.api.LeaderResponse;
import io.quorate.etcd.api.ProclaimRequest;
import io.quorate.etcd.api.ProclaimResponse;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.ResignRequest;
import io.quorate.etcd.api.ResignResponse;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.TxnResponse;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.machine.EtcdMachine;
import io.quorate.etcd.machine.Group;
import io.quorate.etcd.machine.WatchStream;
import io.quorate.etcd.store.Version;
import java.util.concurrent.CompletableFuture;

/** Elections among clients. The leader is the oldest candidate whose lease lives. */
final class ElectionService extends ElectionGrpc.ElectionImplBase {
  private final EtcdMachine machine;
  private final Group group;
  private final LockQueue turns;
  private final Calls calls;

  ElectionService(EtcdMachine machine, Group group, LockQueue turns, Calls calls) {
    this.machine = machine;
    this.group = group;
    this.turns = turns;
    this.calls = calls;
  }

  private static StatusRuntimeException error(String text) {
    return Status.UNKNOWN.withDescription(text).asRuntimeException();
  }

  @Override
  public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> caller) {
    CompletableFuture<Void> gone = Calls.gone(caller);
    calls.answerAsClient(
        caller,
        () ->
            turns
                .enter(request.getName(), request.getLease(), request.getValue())
                .thenCompose(place -> lead(request, place, gone)));
  }

  private CompletableFuture<CampaignResponse> lead(
      CampaignRequest request, LockQueue.Place place, CompletableFuture<Void> gone) {
    LeaderKey leader =
        LeaderKey.newBuilder()
            .setName(request.getName())
            .setKey(place.key())
            .setRev(place.created())
            .setLease(place.lease())
            .build();
    CompletableFuture<?> told =
        place.value().equals(request.getValue())
            ? CompletableFuture.completedFuture(null)
            : proclaim(leader, request.getValue());
    return told.thenCompose(done -> turns.await(request.getName(), place, gone))
        .whenComplete(
            (since, failed) -> {
              if (failed != null) {
                var unused = resign(leader);
              }
            })
        .thenApply(
            since ->
                CampaignResponse.newBuilder()
                    .setHeader(calls.header(place.entered()))
                    .setLeader(leader)
                    .build());
  }

  private CompletableFuture<TxnResponse> proclaim(LeaderKey leader, ByteString value) {
    return turns
        .commit(
            TxnRequest.newBuilder()
                .addCompare(LockQueue.isCreated(leader.getKey(), leader.getRev()))
                .addSuccess(LockQueue.put(leader.getKey(), leader.getLease(), value))
                .build())
        .thenApply(
            done -> {
              if (!done.getSucceeded()) {
                throw error("election: not leader");
              }
              return done;
            });
  }

  private CompletableFuture<TxnResponse> resign(LeaderKey leader) {
    return turns.commit(
        TxnRequest.newBuilder()
            .addCompare(LockQueue.isCreated(leader.getKey(), leader.getRev()))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(leader.getKey())))
            .build());
  }

  private static void require(boolean hasLeader) {
    if (!hasLeader) {
      throw error("\"leader\" field must be provided");
    }
  }

  @Override
  public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> caller) {
    calls.answerAsClient(
        caller,
        () -> {
          require(request.hasLeader());
          return proclaim(request.getLeader(), request.getValue())
              .thenApply(
                  done ->
                      ProclaimResponse.newBuilder()
                          .setHeader(calls.header(done.getHeader()))
                          .build());
        });
  }

  @Override
  public void resign(ResignRequest request, StreamObserver<ResignResponse> caller) {
    calls.answerAsClient(
        caller,
        () -> {
          require(request.hasLeader());
          return resign(request.getLeader())
              .thenApply(
                  done ->
                      ResignResponse.newBuilder()
                          .setHeader(calls.header(done.getHeader()))
                          .build());
        });
  }

  @Override
  public void leader(LeaderRequest request, StreamObserver<LeaderResponse> caller) {
    calls.answerAsClient(
        caller,
        () ->
            group.read(
                () -> {
                  Version leader = LockQueue.first(machine.keys().latest(), request.getName());
                  if (leader == null) {
                    throw error("election: no leader");
                  }
                  return response(leader);
                }));
  }

  private LeaderResponse response(Version leader) {
    return LeaderResponse.newBuilder()
        .setHeader(calls.header(machine.keys().latest().revision()))
        .setKv(LockQueue.keyValue(leader))
        .build();
  }

  /** Reports the leaders and their values, as far as the client reads them in time. */
  @Override
  public void observe(LeaderRequest request, StreamObserver<LeaderResponse> caller) {
    new Observer(request.getName(), (ServerCallStreamObserver<LeaderResponse>) caller).begin();
  }

  private final class Observer {
    private final ByteString name;
    private final ServerCallStreamObserver<LeaderResponse> caller;

    /** The revision that was reported last. */
    private long reported;

    Observer(ByteString name, ServerCallStreamObserver<LeaderResponse> caller) {
      this.name = name;
      this.caller = caller;
    }

    void begin() {
      CompletableFuture<Void> gone = Calls.gone(caller);
      caller.setOnReadyHandler(() -> group.execute(this::report));
      group.execute(
          () -> {
            WatchStream stream =
                Signal.on(
                    machine.watches(),
                    this::report,
                    WatchCreateRequest.newBuilder()
                        .setKey(LockQueue.from(name))
                        .setRangeEnd(LockQueue.to(name))
                        .build());
            var unused = gone.thenRun(() -> group.execute(stream::close));
            report();
          });
    }

    private void report() {
      Version leader = LockQueue.first(machine.keys().latest(), name);
      if (leader != null
          && leader.modified() != reported
          && caller.isReady()
          && !caller.isCancelled()) {
        reported = leader.modified();
        caller.onNext(response(leader));
      }
    }
  }
}
