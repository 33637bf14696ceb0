package io.quorate.raft.internal.replica;

import io.quorate.raft.RaftException;
import io.quorate.raft.core.Input;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.internal.codec.CommandList;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Passes the requests of callers to the core, or rejects them. Confined to the event loop. */
final class Requests {
  private final Replica replica;
  private final RaftCore core;
  private final Admission admission;
  private final EntryFeed feed;
  private final Pending pending;
  private final Operations operations;
  private final Deferred deferred;

  Requests(
      Replica replica,
      Admission admission,
      EntryFeed feed,
      Pending pending,
      Operations operations) {
    this.replica = replica;
    this.admission = admission;
    this.feed = feed;
    this.pending = pending;
    this.operations = operations;
    core = admission.core();
    deferred = new Deferred(admission.config().core().uncommittedBytesMax());
  }

  private boolean awaitsIdentity() {
    return !replica.isEstablished() && core.isLeader() && !replica.isInactive();
  }

  /** Handles the requests that have waited for the identity, if that wait is over. */
  void resume() {
    if (!awaitsIdentity()) {
      deferred.retry();
    }
  }

  void propose(List<Proposal> proposals) {
    if (replica.isInactive()) {
      proposals.forEach(proposal -> proposal.result().completeExceptionally(replica.rejection()));
      return;
    }
    Refusal local = admission.refusal(feed.backlogBytes());
    if (local != null) {
      refuse(proposals, local);
      return;
    }
    List<Proposal> fitting = proposals;
    if (proposals.stream().anyMatch(admission::isTooLarge)) {
      refuse(proposals.stream().filter(admission::isTooLarge).toList(), Refusal.TOO_LARGE);
      fitting = proposals.stream().filter(each -> !admission.isTooLarge(each)).toList();
    }
    Proposal.batches(fitting, admission.config().core().messageBytesMax())
        .forEach(awaitsIdentity() ? this::defer : this::proposeBatch);
  }

  private void defer(List<Proposal> batch) {
    List<Proposal> proposals = List.copyOf(batch);
    long bytes =
        proposals.stream().mapToLong(each -> each.command().remaining() + Integer.BYTES).sum();
    if (!deferred.add(bytes + EntryBatch.OVERHEAD_BYTES, () -> propose(proposals))) {
      refuse(proposals, Refusal.TOO_MUCH_UNCOMMITTED);
    }
  }

  private void proposeBatch(List<Proposal> proposals) {
    List<ByteBuffer> commands = new ArrayList<>(proposals.size());
    proposals.forEach(proposal -> commands.add(proposal.command()));
    operations.proposing(
        batch -> pending.add(batch, List.copyOf(proposals)), why -> refuse(proposals, why));
    replica.step(new Input.Propose(CommandList.pack(commands)));
    if (replica.stopped() != null) {
      proposals.forEach(each -> failIfStopped(each.result()));
    }
  }

  void changeMembership(List<MembershipChange> changes, CompletableFuture<Membership> result) {
    if (replica.isInactive()) {
      result.completeExceptionally(replica.rejection());
    } else if (!awaitsIdentity()) {
      operations.changing(changes, result, why -> refuse(result, why));
      replica.step(new Input.ChangeMembership(changes));
      failIfStopped(result);
    } else if (!deferred.add(EntryBatch.OVERHEAD_BYTES, () -> changeMembership(changes, result))) {
      refuse(result, Refusal.NOT_READY);
    }
  }

  void transfer(long to, CompletableFuture<Void> result) {
    if (replica.isInactive()) {
      result.completeExceptionally(replica.rejection());
      return;
    }
    operations.transferring(result, why -> refuse(result, why));
    replica.step(new Input.Transfer(to));
    failIfStopped(result);
  }

  /** Fails the call of a step that stopped this node, which the core may have left pending. */
  private void failIfStopped(CompletableFuture<?> call) {
    Throwable stopped = replica.stopped();
    if (stopped != null) {
      call.completeExceptionally(
          new RaftException.Unknown("this node stopped: " + stopped, stopped));
    }
  }

  private void refuse(List<Proposal> proposals, Refusal why) {
    RaftException refused = new RaftException.Refused(why, core.leader());
    proposals.forEach(proposal -> proposal.result().completeExceptionally(refused));
  }

  private void refuse(CompletableFuture<?> call, Refusal why) {
    call.completeExceptionally(new RaftException.Refused(why, core.leader()));
  }
}
