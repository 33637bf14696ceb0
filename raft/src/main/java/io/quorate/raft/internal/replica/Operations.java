package io.quorate.raft.internal.replica;

import io.quorate.raft.RaftException;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects the core's effects with the callers that wait for them: proposals and membership changes
 * are appended or refused within the step that requests them; membership changes and leadership
 * transfers are completed later.
 */
final class Operations {
  /**
   * A pending leadership transfer.
   *
   * @param refused receives the reason if the transfer fails
   */
  private record Transfer(CompletableFuture<Void> result, Consumer<Refusal> refused) {}

  /** The callbacks of the request in the current step; cleared when the step ends. */
  private @Nullable Consumer<EntryBatch> onAppend;

  private @Nullable Consumer<Refusal> onRefused;

  /**
   * The pending membership changes. Further changes can start while one waits for its new voters to
   * catch up.
   */
  private final List<AwaitedChange> changes = new ArrayList<>();

  /** The pending transfer requests, which all complete together. */
  private final List<Transfer> transfers = new ArrayList<>();

  void proposing(Consumer<EntryBatch> appended, Consumer<Refusal> refused) {
    onAppend = appended;
    onRefused = refused;
  }

  void changing(
      List<MembershipChange> wanted,
      CompletableFuture<Membership> result,
      Consumer<Refusal> refused) {
    onAppend = batch -> changes.add(new AwaitedChange(wanted, result, batch));
    onRefused = refused;
  }

  void transferring(CompletableFuture<Void> result, Consumer<Refusal> refused) {
    Transfer transfer = new Transfer(result, refused);
    transfers.add(transfer);
    onRefused =
        why -> {
          transfers.remove(transfer);
          refused.accept(why);
        };
  }

  /**
   * A batch was appended. The first one of a step is the requested one; the core adds any others
   * itself.
   */
  void appended(EntryBatch batch) {
    Consumer<EntryBatch> callback = onAppend;
    onAppend = null;
    if (callback != null) {
      callback.accept(batch);
    }
  }

  void refused(Refusal why) {
    Consumer<Refusal> callback = onRefused;
    onRefused = null;
    if (callback != null) {
      callback.accept(why);
    } else {
      transfersRefused(why);
    }
  }

  private void transfersRefused(Refusal why) {
    List<Transfer> all = List.copyOf(transfers);
    transfers.clear();
    all.forEach(each -> each.refused.accept(why));
  }

  void stepIsOver() {
    onAppend = null;
    onRefused = null;
  }

  void roleChanged(RoleChange now, long self) {
    if (transfers.isEmpty()) {
      return;
    }
    if (now.role() == Role.LEADER) {
      transfersRefused(Refusal.TRANSFER_TIMED_OUT); // This node was re-elected.
    } else if (now.leader() != 0 && now.leader() != self) {
      transfers.forEach(each -> each.result.complete(null));
      transfers.clear();
    }
  }

  /** Passes a committed batch to the pending membership changes. */
  void committed(EntryBatch batch, long nowNanos) {
    if (!changes.isEmpty()) {
      changes.removeIf(each -> each.committed(batch, nowNanos));
    }
  }

  /** Passes an installed snapshot to the pending membership changes. */
  void restored(SnapshotMark mark, long nowNanos) {
    changes.removeIf(each -> each.restored(mark, nowNanos));
  }

  /** Completes the membership changes whose new voters have not caught up in time. */
  void tick(long nowNanos) {
    if (!changes.isEmpty()) {
      changes.removeIf(each -> each.completeIfOverdue(nowNanos));
    }
  }

  void failAll(RaftException why) {
    changes.forEach(each -> each.fail(why));
    changes.clear();
    transfers.forEach(each -> each.result.completeExceptionally(why));
    transfers.clear();
  }
}
