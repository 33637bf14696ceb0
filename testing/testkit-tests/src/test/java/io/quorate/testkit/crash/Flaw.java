package io.quorate.testkit.crash;

/**
 * The protocol bugs that can be enabled in a {@link ToyProtocol}, to test that the simulator
 * detects them.
 */
enum Flaw {
  /** Participants are called before the BEGIN record is durable. */
  BEGIN_NOT_FORCED,
  /** The decision to undo is acted on before it is durable. */
  DECISION_NOT_FORCED,
  /** Success is reported to the caller before the END record is durable. */
  TOLD_BEFORE_DURABLE,
  /** Branches are compensated in execution order instead of in reverse. */
  UNDONE_IN_ORDER,
  /** A branch that never responded is not compensated. */
  UNKNOWN_NOT_UNDONE,
  /** A branch that refused is not cancelled, although a delayed call may still reach it. */
  REFUSED_NOT_CANCELLED,
  /** The transaction aborts without compensating any branch. */
  ENDS_WITHOUT_UNDOING,
  /** No retry is scheduled after an unknown verdict. */
  RETRY_LOST,
  /** Successful responses are ignored, so calls are retried forever. */
  ASKS_FOR_EVER,
  /** Recovery assumes that the last branch is already cancelled. */
  RECOVERY_FORGETS_A_BRANCH,
  /** A cancellation is accepted after the decision to commit. */
  CANCEL_AFTER_DECISION,
  /** The transaction commits as soon as one branch has succeeded. */
  DECIDES_TOO_EARLY,
  /** An unknown verdict in the second phase is treated as success. */
  UNKNOWN_TAKEN_AS_DONE,
  /** An unknown verdict is reported as a hazard. */
  HAZARD_FROM_SILENCE,
  /** All branches start immediately, regardless of their dependencies. */
  STARTS_TOO_EARLY,
  /** The transaction can be rolled back after its pivot. */
  UNDONE_PAST_NO_RETURN,
  /** The protocol throws when a participant reports that a call is in progress. */
  THROWS_AT_ONGOING
}
