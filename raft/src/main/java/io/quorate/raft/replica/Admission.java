package io.quorate.raft.replica;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps from the core what the disk or the state machine could not take: the core cannot undo an
 * entry.
 */
record Admission(ReplicaConfig config, RaftCore core, ReplicaStore store, SnapshotVault vault) {
  /** What the core may see of a message; {@code null} if nothing. */
  @Nullable Message of(Message message) {
    return switch (message) {
      case Message.Append append when !append.batches().isEmpty() && !store.hasRoom() ->
          beforeCommands(append);
      case Message.InstallSnapshot install when !vault.keep(install.mark()) -> null;
      default -> message;
    };
  }

  /** New terms and configurations fit the reserve, so reads and membership changes go on. */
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

  /** Why no proposal is taken while entries of this size wait for the state machine. */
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
