package io.quorate.raft.internal.storage;

import io.quorate.raft.core.HardState;

/**
 * The hard state of a group, together with its boot number and recovery flags. It is always written
 * as a whole, both to the log and to the group's {@link HardStateSlots}.
 *
 * @param term the latest term that the node has seen
 * @param vote the candidate that the node voted for in that term; 0 for none
 * @param boot the number that identifies this start of the node; see {@link #nextBoot}
 * @param logInDoubt whether acknowledged entries may be missing; see {@link
 *     io.quorate.raft.core.Restored#inDoubt}
 * @param voteInDoubt whether a later term or vote may have been lost; never reset
 */
record GroupState(long term, long vote, long boot, boolean logInDoubt, boolean voteInDoubt) {
  static final GroupState NEW = new GroupState(0, 0, 0, false, false);

  private static final int LOG_IN_DOUBT = 1;
  private static final int VOTE_IN_DOUBT = 2;
  static final int FLAGS_MAX = LOG_IN_DOUBT | VOTE_IN_DOUBT;

  /** The unit of the counter in the high bits of a boot number. The bits below it are random. */
  static final long BOOT_STEP = 1L << 24;

  /**
   * Returns the next boot number, which has an incremented counter and new random bits. With a
   * counter alone, a node that is restored from an old copy of its directory would reuse a boot
   * number, and its peers could not detect the rollback.
   */
  long nextBoot(long random) {
    return (boot / BOOT_STEP + 1) * BOOT_STEP + (random & (BOOT_STEP - 1));
  }

  static GroupState of(long term, long vote, long boot, int flags) {
    return new GroupState(
        term, vote, boot, (flags & LOG_IN_DOUBT) != 0, (flags & VOTE_IN_DOUBT) != 0);
  }

  int flags() {
    return (logInDoubt ? LOG_IN_DOUBT : 0) | (voteInDoubt ? VOTE_IN_DOUBT : 0);
  }

  HardState hardState() {
    return new HardState(term, vote);
  }

  GroupState with(HardState state) {
    return new GroupState(state.term(), state.vote(), boot, logInDoubt, voteInDoubt);
  }

  GroupState boot(long boot) {
    return new GroupState(term, vote, boot, logInDoubt, voteInDoubt);
  }

  GroupState logInDoubt(boolean logInDoubt) {
    return new GroupState(term, vote, boot, logInDoubt, voteInDoubt);
  }

  GroupState voteInDoubt(boolean voteInDoubt) {
    return new GroupState(term, vote, boot, logInDoubt, voteInDoubt);
  }

  /**
   * Merges two copies of the state. A vote is given once per term and never changes, so the later
   * copy is the one with the higher term, or with a vote if the other has none. Two different votes
   * in one term are an inconsistency, which leaves the vote in doubt.
   */
  GroupState latest(GroupState other) {
    GroupState later = this;
    if (other.term > term || (other.term == term && vote == 0)) {
      later = other;
    }
    boolean contradiction =
        term == other.term && vote != 0 && other.vote != 0 && vote != other.vote;
    return new GroupState(
        later.term,
        later.vote,
        Math.max(boot, other.boot),
        logInDoubt || other.logInDoubt,
        voteInDoubt || other.voteInDoubt || contradiction);
  }
}
