package io.quorate.sagasim;

/**
 * The guarantees that the transaction simulators check. Reports name them in lower case, as in
 * {@code accepted-signal}. Each also states what remains for a saga whose records or stored signals
 * were lost in a database failover.
 *
 * <p>A release that lacks a saga's version, or is older than one that has written to it, may be
 * unable to decode the saga. It is exempt from {@link #ONE_INPUT}, {@link #NEEDLESS_SKIP} and
 * {@link #FALSE_PARKED}.
 *
 * <p>TCC and two-phase commit check {@link #ATOMICITY}, {@link #STABLE_OUTCOME}, {@link
 * #TERMINATION}, {@link #NOTHING_HELD}, {@link #BOUNDED_HISTORY}, {@link #NOTHING_RETAINED}, {@link
 * #NEEDLESS_SKIP}, {@link #FALSE_PARKED}, {@link #OVERLAPPING_CALLS} and {@link #NO_EXCEPTION}. TCC
 * also checks {@link #ONE_INPUT}, {@link #AT_MOST_ONCE} and {@link #DURABLE_START}. A transfer
 * whose ID is issued twice after a failover is dropped.
 */
enum Invariant {
  /**
   * An accepted signal becomes its step's result, unless the saga rolls back first because of a
   * cancellation, its deadline or another step. Healthy replicas deliver it within 60 s. A signal
   * for a step that only a newer version has takes no effect if the saga finishes without
   * migrating.
   *
   * <p>After lost records: holds for signals sent after the failover, unless a different value from
   * before it is still being delivered.
   */
  ACCEPTED_SIGNAL,

  /**
   * A refused or rolled-back signal never takes effect.
   *
   * <p>After lost records: holds for signals sent after the failover.
   */
  REFUSED_SIGNAL,

  /**
   * A choice has one winner, consistent with the senders' responses.
   *
   * <p>After lost records: holds as far as {@link #ACCEPTED_SIGNAL} does.
   */
  ONE_WINNER,

  /**
   * A list's unfinished actions or compensations stay within its bound. An item is unfinished until
   * its result is committed, so this also detects a call that precedes the record that allows it.
   *
   * <p>After lost records: not checked.
   */
  PARALLELISM,

  /**
   * A result that reaches a saga's owner after a cancellation is not recorded before the rollback.
   *
   * <p>After lost records: not checked.
   */
  CANCEL_ORDER,

  /**
   * A step with a semantic lock is called only after the log has granted that lock to its saga.
   *
   * <p>After lost records: not checked.
   */
  LOCK_HELD,

  /**
   * {@code Undone} has compensated every begun item that was not refused.
   *
   * <p>After lost records: see {@link #ATOMICITY}.
   */
  ITEMS_COMPENSATED,

  /**
   * No step takes effect twice, under any of its names.
   *
   * <p>After lost records: only the barrier's guarantee for each key remains; a renamed step can
   * run again under its new key.
   */
  AT_MOST_ONCE,

  /**
   * No effect outlives {@code Undone}, {@code Done} has all effects, and no saga becomes a {@code
   * Hazard}. Two-phase commit may report a {@code Hazard} for a single writer, even without a
   * crash.
   *
   * <p>After lost records: {@code Undone} has called the compensation of every recorded step, but
   * other effects can remain. {@code Done} has run every step, but some may have been compensated.
   */
  ATOMICITY,

  /**
   * A reported outcome or rollback never changes. In TCC and two-phase commit, every reported
   * outcome and direction must match what the participants have done, unless a one-phase commit
   * became a {@code Hazard} because its server crashed.
   *
   * <p>The one exception is a {@code START_DURABLE} saga that was reported as done, lost its end in
   * a crash, and is recovered after the barrier's retention. The barrier rejects the repeated steps
   * as too old, so the saga is parked. No step runs twice, and it is never undone.
   *
   * <p>After lost records: does not hold.
   */
  STABLE_OUTCOME,

  /**
   * No timer, timeout or deadline expires more than 1 s early. A wait that a replica creates
   * between a clock fault and its next poll is exempt.
   *
   * <p>After lost records: holds.
   */
  FULL_WAIT,

  /**
   * A duplicate {@code Unknown} reply uses up no further attempt. A migration restarts the attempts
   * of an unfinished step, so the attempt with the same number can be used up again.
   *
   * <p>After lost records: holds.
   */
  DUPLICATE_REPLY,

  /**
   * A retriable step that reports its barrier's refusal is not retried.
   *
   * <p>After lost records: holds.
   */
  STORED_REFUSAL,

  /**
   * No participant rejects the token of a saga's current owner.
   *
   * <p>After lost records: holds once a replica has repaired the log; this also applies to a saga
   * that lost only a claim.
   */
  FENCING_TOKEN,

  /**
   * A start that was acknowledged or reported as {@code Pending} is in the log.
   *
   * <p>After lost records: does not hold.
   */
  DURABLE_START,

  /**
   * Starts of one ID are accepted with only one input.
   *
   * <p>After lost records: does not hold.
   */
  ONE_INPUT,

  /**
   * A coordinator never migrates a saga whose version it has registered.
   *
   * <p>After lost records: holds.
   */
  KEPT_VERSION,

  /**
   * A coordinator skips a saga only after a read for its load has failed.
   *
   * <p>After lost records: not checked.
   */
  NEEDLESS_SKIP,

  /**
   * {@code Parked} is reported only for a saga that was parked, or that this coordinator has
   * skipped.
   *
   * <p>After lost records: not checked.
   */
  FALSE_PARKED,

  /**
   * In seeds that lose no writes, a coordinator never repeats an attempt that is still in flight
   * and has had no reply.
   *
   * <p>After lost records: not checked.
   */
  OVERLAPPING_CALLS,

  /**
   * A barrier rejects a call as too old only if the call became due before its retention.
   *
   * <p>After lost records: not checked.
   */
  RETENTION,

  /**
   * TCC and two-phase commit leave no reservation, open or prepared branch, or borrowed connection
   * behind.
   *
   * <p>After lost records: a TCC transaction's reservations may remain.
   */
  NOTHING_HELD,

  /**
   * The history of a TCC or two-phase transaction does not grow with a participant's outage.
   *
   * <p>After lost records: holds.
   */
  BOUNDED_HISTORY,

  /**
   * No coordinator keeps a reference to a transaction that has ended.
   *
   * <p>After lost records: holds.
   */
  NOTHING_RETAINED,

  /**
   * Once the faults stop, every saga ends, or parks if it has no operator, and every request
   * returns.
   *
   * <p>After lost records: holds, unless the start was lost; that saga's effects are never
   * compensated.
   */
  TERMINATION,

  /**
   * Callers receive only documented exceptions.
   *
   * <p>After lost records: holds.
   */
  NO_EXCEPTION
}
