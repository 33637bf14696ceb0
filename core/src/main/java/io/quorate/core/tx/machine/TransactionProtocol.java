package io.quorate.core.tx.machine;

import io.quorate.core.tx.CallLimit;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LogRecord;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One kind of transaction: a saga definition, a TCC or 2PC coordinator.
 *
 * <p>Everything but {@link #perform} is pure: no clock, no thread, no random, no IO, the same
 * answer for the same arguments. States are immutable values.
 *
 * @param <S> the state of one transaction
 */
public interface TransactionProtocol<S> {

  /** Identifies the protocol in a {@code BEGIN} record: see {@link ProtocolId#of(LogRecord)}. */
  ProtocolId id();

  /**
   * Whether transactions begun under {@code other} can be recovered by this one: the same, or a
   * version it migrates from.
   */
  default boolean reads(ProtocolId other) {
    return other.equals(id());
  }

  /**
   * Whether this protocol can read transactions of {@code other} once they have ended. One that
   * needs no definition for that lets them keep their outcome over every release.
   */
  default boolean readsEnded(ProtocolId other) {
    return reads(other);
  }

  /**
   * Starts a transaction.
   *
   * @param input the caller's encoded input
   * @param busyLocks see {@link #step}
   * @return a transition whose first record is the {@code BEGIN}
   */
  Transition<S> begin(TxId tx, byte[] input, Epoch epoch, Instant now, Map<String, TxId> busyLocks);

  /**
   * The {@code BEGIN} record of a transaction that a coordinator starts later, due at once: how a
   * start becomes part of the application's local transaction.
   */
  LogRecord enlist(TxId tx, byte[] input, Instant now);

  /**
   * The input a {@code BEGIN} record was made from.
   *
   * @throws UnreadableHistoryException when the record is not of this protocol
   */
  byte[] input(LogRecord begin) throws UnreadableHistoryException;

  /**
   * Recovers a transaction from its records.
   *
   * @param busyLocks see {@link #step}
   * @throws UnreadableHistoryException when the records do not fit this protocol; says what differs
   */
  Transition<S> recover(Recovery recovery, Map<String, TxId> busyLocks)
      throws UnreadableHistoryException;

  /**
   * As {@link #recover}, for a transaction that has outlived several coordinators without a new
   * record. One of its calls may be what kills the process.
   */
  default Transition<S> recoverSuspect(Recovery recovery, Map<String, TxId> busyLocks)
      throws UnreadableHistoryException {
    return recover(recovery, busyLocks);
  }

  /**
   * Checks that the application's types can decode the stored payloads of a recovered state. The
   * runtime skips a transaction that fails, before it writes or calls anything: otherwise its calls
   * would fail, and use up their attempts.
   *
   * @throws UnreadableHistoryException naming the payload
   */
  default void requireReadable(S state) throws UnreadableHistoryException {}

  /**
   * Reports a call that returned after the closing coordinator had interrupted it, and so has not
   * killed the process. The records of the result are appended if possible; its effects are
   * ignored.
   */
  default Transition<S> interrupted(S state, Call call, Instant now) {
    return Transition.stay(state);
  }

  /**
   * The W3C {@code traceparent} and {@code tracestate}, separated by a space, of the caller that
   * wrote this record outside the coordinator; empty if it stored none.
   */
  default Optional<String> trace(LogRecord begin) {
    return Optional.empty();
  }

  /**
   * Takes one input.
   *
   * @param busyLocks locks the log has just refused to a record made from this very input, with
   *     their holders: the transition must not ask for them again now. Empty at the first try
   * @throws ResolutionRefusedException for an {@link Input.Resolve} that does not fit the state
   * @throws RequestRefusedException for an {@link Input.Request} that does not fit the state
   */
  Transition<S> step(S state, Input input, Map<String, TxId> busyLocks);

  /** The state of a transaction, for operators and tests. */
  Standing standing(S state);

  /**
   * The state of a transaction by its records alone: what {@link #recover} would do next, a
   * deadline that has passed meanwhile for example, has not happened and is not part of it.
   *
   * @throws UnreadableHistoryException when the records do not fit this protocol; says what differs
   */
  Standing standing(Recovery recovery) throws UnreadableHistoryException;

  /**
   * The decisions that operators made about a transaction, in their order, from its records: for
   * audit.
   *
   * @throws UnreadableHistoryException when the records do not fit this protocol
   */
  default List<Decision> decisions(List<LogRecord> history) throws UnreadableHistoryException {
    return List.of();
  }

  /**
   * Performs a call: the only method with side effects. Runs on a virtual thread and may block; is
   * interrupted when the answer is no longer wanted. What it throws counts as {@link
   * Verdict.Unknown}, an {@link Error} included.
   *
   * @param state the state that asked for the call
   */
  Verdict perform(S state, Call call);

  /**
   * As {@link #perform(Object, Call)}, for a runtime that logs failures.
   *
   * @param failed gets what the participant's code threw, if that became {@link Verdict.Unknown}
   */
  default Verdict perform(S state, Call call, Consumer<Throwable> failed) {
    return perform(state, call);
  }

  /** Bounds the calls to a participant: each takes a slot, and its time limit begins then. */
  default Optional<CallLimit> slots(S state, Call call) {
    return Optional.empty();
  }

  /**
   * Whether a running call still has a purpose. One that loses it by a cancel or a deadline is
   * interrupted.
   */
  default boolean isWanted(S state, Call call) {
    return true;
  }

  /** Whether two inputs are equal in value, although their bytes may differ. */
  default boolean isSameInput(byte[] first, byte[] second) {
    return Arrays.equals(first, second);
  }

  /**
   * The input by which an operator takes a branch as done and gives its result.
   *
   * @throws ResolutionRefusedException when branches of this protocol take no result
   */
  default Input withResult(Resolution resolution, byte[] result, Instant now) {
    throw new ResolutionRefusedException(
        "result: given for a branch of %s (expected: none)".formatted(id()));
  }
}
