package io.quorate.etcd.internal.server;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.api.AlarmMember;
import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.AlarmRequest.AlarmAction;
import io.quorate.etcd.api.AlarmResponse;
import io.quorate.etcd.api.AlarmType;
import io.quorate.etcd.api.DefragmentRequest;
import io.quorate.etcd.api.DefragmentResponse;
import io.quorate.etcd.api.HashKVRequest;
import io.quorate.etcd.api.HashKVResponse;
import io.quorate.etcd.api.HashRequest;
import io.quorate.etcd.api.HashResponse;
import io.quorate.etcd.api.MaintenanceGrpc;
import io.quorate.etcd.api.MoveLeaderRequest;
import io.quorate.etcd.api.MoveLeaderResponse;
import io.quorate.etcd.api.SnapshotRequest;
import io.quorate.etcd.api.SnapshotResponse;
import io.quorate.etcd.api.StatusRequest;
import io.quorate.etcd.api.StatusResponse;
import io.quorate.etcd.internal.EtcdVersion;
import io.quorate.etcd.internal.machine.Command;
import io.quorate.etcd.internal.machine.EtcdError;
import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.etcd.internal.machine.Result;
import io.quorate.etcd.internal.store.Store;
import io.quorate.etcd.internal.store.StoreCodec;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * Implements etcd's Maintenance service: status, alarms, hashes, backups and leadership transfer.
 */
final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
  /** Reported for an empty store: etcd's file is never empty, and clients check for that. */
  private static final long EMPTY_BYTES = 4096;

  private final EtcdMachine machine;
  private final ServerGroup group;
  private final Calls calls;
  private final LongPredicate members;
  private final Executor readers;

  /**
   * Creates the service.
   *
   * @param members tests whether a member id exists
   * @param readers computes hashes and streams snapshots, which may be slow
   */
  MaintenanceService(
      EtcdMachine machine,
      ServerGroup group,
      Calls calls,
      LongPredicate members,
      Executor readers) {
    this.machine = machine;
    this.group = group;
    this.calls = calls;
    this.members = members;
    this.readers = readers;
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> caller) {
    calls.respond(
        caller,
        () -> group.position().thenCombineAsync(group.isLearner(), this::status, group::execute));
  }

  private StatusResponse status(ServerGroup.Position position, boolean isLearner) {
    RoleChange role = group.role();
    Store store = machine.keys().latest();
    StatusResponse.Builder response =
        StatusResponse.newBuilder()
            .setHeader(calls.header(store.revision()))
            .setVersion(EtcdVersion.SERVER)
            .setDbSize(EMPTY_BYTES + store.bytes())
            .setDbSizeInUse(EMPTY_BYTES + store.bytes())
            .setIsLearner(isLearner)
            .setLeader(role.leader())
            .setRaftIndex(position.committed())
            .setRaftTerm(role.term())
            .setRaftAppliedIndex(position.applied());
    if (role.leader() == 0) {
      response.addErrors(EtcdError.NO_LEADER.refused().getMessage());
    }
    for (AlarmMember alarm : machine.alarms().all(AlarmType.NONE)) {
      response.addErrors(
          "memberID:%s alarm:%s "
              .formatted(Long.toUnsignedString(alarm.getMemberID()), alarm.getAlarm()));
    }
    return response.build();
  }

  /** Does nothing: the store is in memory, where the garbage collector reclaims compacted data. */
  @Override
  public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> caller) {
    caller.onNext(DefragmentResponse.getDefaultInstance());
    caller.onCompleted();
  }

  @Override
  public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> caller) {
    calls.respond(
        caller,
        () ->
            request.getAction() == AlarmAction.GET
                ? group.read(() -> alarms(request.getAlarm()))
                : group
                    .propose(Command.of(request))
                    .thenApply(result -> Result.read(result, AlarmResponse.parser())));
  }

  private AlarmResponse alarms(AlarmType type) {
    return AlarmResponse.newBuilder().addAllAlarms(machine.alarms().all(type)).build();
  }

  /**
   * Runs a task on the latest store, which is pinned so that compaction cannot free its history.
   */
  private <T> CompletableFuture<T> withPinnedStore(Function<Store, T> task) {
    CompletableFuture<Store> pinned = new CompletableFuture<>();
    group.execute(() -> pinned.complete(machine.keys().keep()));
    return pinned.thenApplyAsync(
        store -> {
          try {
            return task.apply(store);
          } finally {
            machine.keys().release();
          }
        },
        readers);
  }

  @Override
  public void hash(HashRequest request, StreamObserver<HashResponse> caller) {
    calls.respond(
        caller,
        () ->
            withPinnedStore(store ->
                HashResponse.newBuilder()
                    .setHeader(calls.header(store.revision()))
                    .setHash(StoreCodec.hash(store, store.revision()))
                    .build()));
  }

  @Override
  public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> caller) {
    calls.respond(caller, () -> withPinnedStore(store -> hash(store, request.getRevision())));
  }

  private HashKVResponse hash(Store store, long requested) {
    long revision = requested == 0 ? store.revision() : requested;
    if (revision > store.revision()) {
      throw EtcdError.FUTURE_REVISION.refused();
    }
    if (revision < store.compacted()) {
      throw EtcdError.COMPACTED.refused();
    }
    return HashKVResponse.newBuilder()
        .setHeader(calls.header(store.revision()))
        .setHash(StoreCodec.hash(store, revision))
        .setCompactRevision(store.compacted())
        .build();
  }

  @Override
  public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> caller) {
    SnapshotCall call = new SnapshotCall((ServerCallStreamObserver<SnapshotResponse>) caller);
    group.execute(() -> {
      StateMachine.View state = machine.snapshot();
      readers.execute(() -> send(state, call, caller));
    });
  }

  private static void send(
      StateMachine.View state, SnapshotCall call, StreamObserver<SnapshotResponse> caller) {
    try (state) {
      call.send(state);
    } catch (IOException disconnected) {
      caller.onError(Calls.error(EtcdError.STOPPED.refused()));
    } catch (RuntimeException failed) {
      caller.onError(Calls.error(failed));
    }
  }

  @Override
  public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> caller) {
    calls.respond(
        caller,
        () -> {
          if (group.role().role() != Role.LEADER) {
            throw EtcdError.NOT_LEADER.refused();
          }
          if (!members.test(request.getTargetID())) {
            throw EtcdError.BAD_LEADER_TRANSFEREE.refused();
          }
          CompletableFuture<?> moved =
              request.getTargetID() == group.role().leader()
                  ? CompletableFuture.completedFuture(null)
                  : group.moveLeader(request.getTargetID());
          return moved.thenApply(done -> MoveLeaderResponse.getDefaultInstance());
        });
  }
}
