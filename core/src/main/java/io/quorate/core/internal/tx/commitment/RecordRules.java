package io.quorate.core.internal.tx.commitment;

import io.quorate.core.internal.tx.commitment.CommitmentState.Course;
import io.quorate.core.internal.tx.commitment.CommitmentState.Staging;
import io.quorate.core.internal.tx.protocol.CrashCount;
import io.quorate.core.tx.log.LogRecord;
import java.util.List;

/**
 * Determines how a transition is logged: the kind of its record, its durability and its due time.
 *
 * <p>A confirm or cancel is repeated without limit, so a participant's outage could fill the log.
 * Once a history has {@value #LONG_HISTORY} records, repeats are scheduled only in memory, and just
 * the attempts whose number is a power of two are recorded.
 *
 * <p>Polls are then not recorded, and the transaction stays in memory. After a restart, the count
 * resumes at the last recorded attempt, and the first call is made immediately. A limited {@code
 * deliveries} policy can therefore get more attempts.
 *
 * @param draft the state after the transition
 * @param seq the sequence number of the transition's record
 */
record RecordRules(Registration registration, CommitmentStateBuilder draft, int seq) {
  private static final int LONG_HISTORY = 32;

  /** Returns whether to record a repeat. A poll is a repeat that leaves the attempts unchanged. */
  boolean recordsRepeat(int attemptsBefore, int attempts) {
    return seq <= LONG_HISTORY || (attempts > attemptsBefore && Integer.bitCount(attempts) == 1);
  }

  /**
   * Returns whether the record stores the due time, which lets the owner release the transaction
   * until then. An undecided transaction gets none, so that recovery handles it without delay. A
   * long history gets none either: its later due times are not recorded, and every poll of the log
   * would find the stale one.
   */
  boolean storesDueTime() {
    if (draft.course == Course.OPEN || seq >= LONG_HISTORY) {
      return false;
    }
    for (BranchState branch : draft.branches) {
      if (branch.call() != null) {
        return false;
      }
    }
    return true;
  }

  LogRecord.Kind kind(List<Fact> facts, boolean stuck) {
    if (seq == 0) {
      return LogRecord.Kind.BEGIN;
    }
    if (draft.isEnded()) {
      return LogRecord.Kind.END;
    }
    if (stuck) {
      return LogRecord.Kind.PARK;
    }
    for (Fact fact : facts) {
      if (fact instanceof Fact.Resolved) {
        return LogRecord.Kind.RESOLVE;
      }
      if (fact instanceof Fact.Decided) {
        return LogRecord.Kind.DECIDE;
      }
    }
    return LogRecord.Kind.STEP;
  }

  /**
   * Returns whether a fact must be fsynced before the transition's effects run.
   *
   * <p>Atomicity requires that recovery reaches the same decision as the one that any participant
   * has received. Recovery cancels a transaction without a decision record (presumed abort; Mohan,
   * Lindsay and Obermarck, 1986). A commit decision must therefore be durable before the first
   * confirm, or a crash could leave one branch confirmed and the others cancelled. An abort
   * decision may be lost, because recovery repeats it. Once a staging record exists, recovery no
   * longer presumes an abort, so both decisions need an fsync.
   */
  boolean isForced(Fact fact) {
    return switch (fact) {
      case Fact.Began began ->
          draft.course == Course.CONFIRM
              || (registration == Registration.FORCED && !draft.branches.isEmpty());
      case Fact.Added added -> registration == Registration.FORCED;
      case Fact.Decided decided ->
          !decided.confirms().isEmpty()
              || draft.staging == Staging.ON_RECORD
              || draft.staging == Staging.IN_QUESTION;
      case Fact.Staged staged -> true;
      case Fact.Tried tried -> CrashCount.isForced(tried.cause());
      case Fact.Delivered delivered -> false;
      case Fact.Parked parked -> true;
      case Fact.Conflicted conflicted -> true;
      case Fact.Resolved resolved -> true;
      // If the end record is lost, recovery repeats the confirms or cancels, which are idempotent.
      case Fact.Ended ended -> false;
    };
  }
}
