package io.quorate.raft.internal.storage;

import org.jspecify.annotations.Nullable;

/**
 * Recovers a group's term and vote from their two copies, the log and the {@link HardStateSlots}.
 * Performs no I/O.
 *
 * <p>A node must never forget its term or vote: it could otherwise vote twice in one term and help
 * to elect two leaders (Election Safety; Raft paper, §5.2). A state takes effect only after it is
 * durable in the log <em>and</em> in a slot, so one intact copy is enough to recover it. The log is
 * intact if no later state can be missing from it, and the slots are intact if both are readable.
 *
 * <ul>
 *   <li>If one or both slots are corrupt, the state is read from the log.
 *   <li>If the log is corrupt, the state is read from the slots.
 *   <li>If both the log and a slot are corrupt, the term and vote are read from the header of the
 *       log record. If that is unreadable too, the vote is lost ({@link
 *       io.quorate.raft.storage.VoteLostException}).
 * </ul>
 */
final class HardStateRecovery {
  /**
   * Added to the boot counter if its latest value may be lost, so that no value is used twice. More
   * than the number of restarts that can be missing.
   */
  static final long BOOT_GAP = GroupState.BOOT_STEP << 20;

  private HardStateRecovery() {}

  /**
   * The state before this restart.
   *
   * @param log the group's events in the log
   * @param isLogTruncated whether the log ends before a position that was durable
   */
  static GroupState of(GroupEvents log, HardStateSlots slots, boolean isLogTruncated) {
    HardStateSlots.@Nullable Slot newest = slots.newest();
    GroupState state = newest == null ? log.state() : log.state().latest(newest.state());
    boolean isNew = !log.isKnown() && slots.isAbsent();
    boolean logIsIntact = log.isStateCurrent() && !isLogTruncated;
    if (isNew || logIsIntact || slots.isComplete()) {
      return state;
    }
    boolean voteIsKnown = log.isVoteKnown() && !isLogTruncated;
    return state
        .boot(state.boot() + BOOT_GAP)
        .logInDoubt(true)
        .voteInDoubt(state.voteInDoubt() || !voteIsKnown);
  }
}
