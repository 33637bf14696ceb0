package io.quorate.etcd.internal.server;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.api.ClusterGrpc;
import io.quorate.etcd.api.Member;
import io.quorate.etcd.api.MemberAddRequest;
import io.quorate.etcd.api.MemberAddResponse;
import io.quorate.etcd.api.MemberListRequest;
import io.quorate.etcd.api.MemberListResponse;
import io.quorate.etcd.api.MemberPromoteRequest;
import io.quorate.etcd.api.MemberPromoteResponse;
import io.quorate.etcd.api.MemberRemoveRequest;
import io.quorate.etcd.api.MemberRemoveResponse;
import io.quorate.etcd.internal.machine.Command;
import io.quorate.etcd.internal.machine.Group;
import io.quorate.raft.membership.Membership;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Implements etcd's Cluster service, which lists and changes the membership. */
final class ClusterService extends ClusterGrpc.ClusterImplBase {
  private final MemberTable members;
  private final Group group;
  private final Calls calls;
  private final Executor threads;

  /** Null if the membership is fixed, as it is in an in-process cluster. */
  private volatile @Nullable MemberChanges changes;

  ClusterService(MemberTable members, Group group, Calls calls, Executor threads) {
    this.threads = threads;
    this.members = members;
    this.group = group;
    this.calls = calls;
  }

  /** Lists the members. As in etcd, the response header has no revision. */
  @Override
  public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> caller) {
    calls.respond(
        caller,
        () ->
            (request.getLinearizable() ? linearizableMembers() : localMembers())
                .thenApply(all ->
                    MemberListResponse.newBuilder()
                        .setHeader(calls.header(0))
                        .addAllMembers(all)
                        .build()));
  }

  void allow(MemberChanges allowed) {
    changes = allowed;
  }

  private CompletableFuture<List<Member>> localMembers() {
    MemberChanges allowed = changes;
    return (allowed == null
            ? CompletableFuture.completedFuture(Membership.NONE)
            : allowed.membership())
        .thenApplyAsync(
            now -> {
              members.refresh();
              return members.all(now);
            },
            group::execute);
  }

  private CompletableFuture<List<Member>> linearizableMembers() {
    return group.read(() -> true).thenCompose(current -> localMembers());
  }

  private <T> void change(
      StreamObserver<T> caller, BiFunction<MemberChanges, List<Member>, T> change) {
    MemberChanges allowed = changes;
    if (allowed == null) {
      caller.onError(
          Status.UNIMPLEMENTED
              .withDescription("the members of a cluster within one process are fixed")
              .asException());
    } else {
      calls.respond(
          caller,
          () -> linearizableMembers().thenApplyAsync(all -> change.apply(allowed, all), threads));
    }
  }

  @Override
  public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> caller) {
    change(
        caller,
        (allowed, all) -> {
          Member member = allowed.newMember(request, all);
          group.propose(Command.of(members.clusterEntry())).join();
          group.propose(Command.of(member)).join();
          allowed.add(member);
          return MemberAddResponse.newBuilder()
              .setHeader(calls.header(0))
              .setMember(member)
              .addAllMembers(linearizableMembers().join())
              .build();
        });
  }

  @Override
  public void memberRemove(
      MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> caller) {
    change(
        caller,
        (allowed, all) -> {
          allowed.remove(request.getID(), all);
          if (request.getID() != members.localMember().getID()) {
            // Wait until this node has applied the removal, which is committed even if the read
            // fails.
            group.read(() -> true).exceptionally(failed -> false).join();
          }
          return MemberRemoveResponse.newBuilder()
              .setHeader(calls.header(0))
              .addAllMembers(all.stream().filter(each -> each.getID() != request.getID()).toList())
              .build();
        });
  }

  @Override
  public void memberPromote(
      MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> caller) {
    change(
        caller,
        (allowed, all) -> {
          allowed.promote(request.getID(), all);
          return MemberPromoteResponse.newBuilder()
              .setHeader(calls.header(0))
              .addAllMembers(linearizableMembers().join())
              .build();
        });
  }
}
