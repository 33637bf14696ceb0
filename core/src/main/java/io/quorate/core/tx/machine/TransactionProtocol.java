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
 * The state machine for one kind of transaction, such as a saga definition, TCC or two-phase
 * commit.
 *
 * <p>Every method except {@link #perform} must be a pure function: it uses no clock, threads,
 * randomness or I/O, and returns the same result for the same arguments. States are immutable
 * values.
 *
 * @param <S> the state of one transaction
 */
public interface TransactionProtocol<S> {

  /**
   * Returns the ID that identifies this protocol in a {@code BEGIN} record; see {@link
   * ProtocolId#of(LogRecord)}.
   */
  ProtocolId id();

  /**
   * Returns whether this protocol can recover transactions that began under {@code other}, because
   * that is the same protocol or a version that this one migrates from.
   */
  default boolean reads(ProtocolId other) {
    return other.equals(id());
  }

  /**
   * Returns whether this protocol can read finished transactions of {@code other}. If it can do so
   * without their definition, their outcomes remain available in later releases of the application.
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
   * Starts a transaction like {@link #begin}, and stores the caller's trace context for {@link
   * #trace} if the protocol supports that.
   */
  default Transition<S> beginTraced(
      TxId tx, byte[] input, Epoch epoch, Instant now, Map<String, TxId> busyLocks, String trace) {
    return begin(tx, input, epoch, now, busyLocks);
  }

  /**
   * Returns a {@code BEGIN} record that is due immediately, for a coordinator to start later. The
   * application writes it within its local transaction (a transactional outbox).
   */
  LogRecord enlist(TxId tx, byte[] input, Instant now);

  /**
   * Returns the input that is stored in a {@code BEGIN} record.
   *
   * @throws UnreadableHistoryException if the record does not belong to this protocol
   */
  byte[] input(LogRecord begin) throws UnreadableHistoryException;

  /**
   * Recovers a transaction from its records.
   *
   * @param busyLocks see {@link #step}
   * @throws UnreadableHistoryException if the records are incompatible with this protocol; the
   *     message describes the mismatch
   */
  Transition<S> recover(Recovery recovery, Map<String, TxId> busyLocks)
      throws UnreadableHistoryException;

  /**
   * Recovers, like {@link #recover}, a transaction that has made no progress under several
   * successive coordinators. One of its calls may be crashing the process.
   */
  default Transition<S> recoverSuspect(Recovery recovery, Map<String, TxId> busyLocks)
      throws UnreadableHistoryException {
    return recover(recovery, busyLocks);
  }

  /**
   * Checks that the application's types can decode the payloads of a recovered state. If they
   * cannot, the runtime skips the transaction before it writes a record or makes a call; otherwise
   * the calls would fail and exhaust their attempts.
   *
   * @throws UnreadableHistoryException if a payload cannot be decoded; the message identifies it
   */
  default void requireReadable(S state) throws UnreadableHistoryException {}

  /**
   * Handles a call that returned after it was interrupted during shutdown, and therefore did not
   * crash the process. The runtime appends the transition's records if it can, and ignores its
   * effects.
   */
  default Transition<S> interrupted(S state, Call call, Instant now) {
    return Transition.stay(state);
  }

  /**
   * Returns the W3C {@code traceparent} and {@code tracestate}, separated by a space, of the caller
   * that started the transaction, or empty if none was stored.
   */
  default Optional<String> trace(LogRecord begin) {
    return Optional.empty();
  }

  /**
   * Applies one input to a state and returns the resulting transition.
   *
   * @param busyLocks the locks, with their holders, that the log has just denied to a record
   *     produced by this same input; the transition must not request them again. Empty on the first
   *     attempt
   * @throws ResolutionRefusedException if an {@link Input.Resolve} is not valid in this state
   * @throws RequestRefusedException if an {@link Input.Request} is not valid in this state
   */
  Transition<S> step(S state, Input input, Map<String, TxId> busyLocks);

  /** Returns a snapshot of a transaction's state, for operators and tests. */
  Standing standing(S state);

  /**
   * Returns a snapshot of a transaction's state that is derived from its records alone. It excludes
   * whatever {@link #recover} would do next, such as reacting to an expired deadline.
   *
   * @throws UnreadableHistoryException if the records are incompatible with this protocol; the
   *     message describes the mismatch
   */
  Standing standing(Recovery recovery) throws UnreadableHistoryException;

  /**
   * Returns the operator decisions in a transaction's records, in order, for auditing.
   *
   * @throws UnreadableHistoryException if the records are incompatible with this protocol
   */
  default List<Decision> decisions(List<LogRecord> history) throws UnreadableHistoryException {
    return List.of();
  }

  /**
   * Calls a participant. This is the only method with side effects. It runs on a virtual thread,
   * may block, and is interrupted when its result is no longer needed. Anything that it throws,
   * including an {@link Error}, counts as {@link Verdict.Unknown}.
   *
   * @param state the state that requested the call
   */
  Verdict perform(S state, Call call);

  /**
   * Calls a participant like {@link #perform(Object, Call)}, and reports failures for logging.
   *
   * @param failed receives the exception thrown by the participant's code, if it was converted to
   *     {@link Verdict.Unknown}
   */
  default Verdict perform(S state, Call call, Consumer<Throwable> failed) {
    return perform(state, call);
  }

  /**
   * Returns the concurrency limit for this call's participant, if it has one. Each call acquires a
   * slot, and its timeout starts only then.
   */
  default Optional<CallLimit> slots(S state, Call call) {
    return Optional.empty();
  }

  /**
   * Returns whether the result of an in-flight call is still needed. A call that becomes
   * unnecessary through a cancellation or deadline is interrupted.
   */
  default boolean isWanted(S state, Call call) {
    return true;
  }

  /** Returns whether two encoded inputs represent equal values, even if their bytes differ. */
  default boolean isSameInput(byte[] first, byte[] second) {
    return Arrays.equals(first, second);
  }

  /**
   * Returns the input with which an operator marks a branch as done and supplies its result.
   *
   * @throws ResolutionRefusedException if this protocol's branches do not accept a result
   */
  default Input withResult(Resolution resolution, byte[] result, Instant now) {
    throw new ResolutionRefusedException(
        "result: given for a branch of %s, which accepts no result; resolve the branch without one"
            .formatted(id()));
  }
}
