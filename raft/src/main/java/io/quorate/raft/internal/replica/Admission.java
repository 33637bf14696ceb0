package io.quorate.raft.internal.replica;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.replica.ReplicaConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Admission control: rejects input that the disk or the state machine cannot handle. This must
 * happen before the input reaches the core, which cannot undo an append.
 */
record Admission(ReplicaConfig config, RaftCore core, ReplicaStore store, SnapshotVault vault) {
  /** Returns the part of a message that may be passed to the core, or {@code null} to drop it. */
  @Nullable Message of(Message message) {
    return switch (message) {
      case Message.Append append when !append.batches().isEmpty() && !store.hasRoom() ->
          beforeCommands(append);
      case Message.InstallSnapshot install when !vault.keep(install.mark()) -> null;
      default -> message;
    };
  }

  /**
   * Trims a request to the batches before its first command. No-op and configuration entries fit
   * into the reserved disk space, so reads and membership changes keep working on a full disk.
   */
  private static @Nullable Message beforeCommands(Message.Append append) {
    List<EntryBatch> small =
        append.batches().stream()
            .takeWhile(batch -> !(batch.payload() instanceof Payload.Commands))
            .toList();
    return small.isEmpty()
        ? null
        : new Message.Append(
            append.term(),
            append.previousIndex(),
            append.previousTerm(),
            small,
            append.commitIndex(),
            append.boot());
  }

  /**
   * Returns the reason to reject proposals, given the size of the apply backlog, or {@code null} to
   * pass them to the core.
   */
  @Nullable Refusal refusal(long backlogBytes) {
    if (!core.isLeader()) {
      return null;
    }
    if (!store.hasRoom()) {
      return Refusal.NO_ROOM;
    }
    return backlogBytes > config.unappliedBytesMax() ? Refusal.TOO_MUCH_UNAPPLIED : null;
  }

  boolean isTooLarge(Proposal proposal) {
    return proposal.command().remaining() > config.commandBytesMax();
  }
}
