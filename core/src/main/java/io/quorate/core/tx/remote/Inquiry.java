package io.quorate.core.tx.remote;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import java.util.Optional;

/**
 * Lets a participant ask the coordinator for the outcome of a transaction for which it still holds
 * a branch.
 *
 * <p>If the log has no record of the transaction, no decision to confirm it has been written, and
 * the participant may cancel its branch (presumed abort). That conclusion is safe only if the
 * responding coordinator's epoch, its fencing token, is at least that of the coordinator that
 * called the participant, because the log then rejects late writes from earlier epochs. Each
 * response therefore includes its epoch, and {@link Finding#isOver} compares the two to decide
 * whether cancelling is safe. No clocks are involved.
 */
@FunctionalInterface
public interface Inquiry {

  /**
   * Queries the outcome of a transaction. May block. Thread-safe.
   *
   * @throws Exception if the outcome cannot be determined at the moment; retry later
   */
  Finding ask(TxId tx) throws Exception;

  /**
   * The coordinator's response to an inquiry.
   *
   * @param fate the transaction's outcome
   * @param epoch the number of the epoch under which the coordinator holds, or held, its log
   */
  record Finding(Fate fate, long epoch) {
    public Finding {
      requireNonNull(fate, "fate");
    }

    /**
     * Creates a finding from {@code outcome}, which is empty if the log has no record of the
     * transaction.
     */
    public static Finding of(Optional<? extends Outcome<?>> outcome, long epoch) {
      Fate fate =
          outcome
              .<Fate>map(known ->
                  switch (known) {
                    case Outcome.Done<?> done -> Fate.DONE;
                    case Outcome.Undone<?> undone -> Fate.UNDONE;
                    case Outcome.Pending<?> pending -> Fate.UNFINISHED;
                    case Outcome.Parked<?> parked -> Fate.UNFINISHED;
                    case Outcome.Hazard<?> hazard -> Fate.UNFINISHED;
                  })
              .orElse(Fate.UNKNOWN);
      return new Finding(fate, epoch);
    }

    /**
     * Returns whether the transaction is aborted, so that the participant can safely cancel its
     * branch. That is the case if it was cancelled, or if it is unknown to a coordinator whose
     * epoch is at least {@code asked}. Despite the name, the result is false for a confirmed
     * transaction.
     *
     * @param asked the highest coordinator epoch that the participant has seen in calls for this
     *     branch; it must be read before the inquiry is sent
     */
    public boolean isOver(long asked) {
      return fate == Fate.UNDONE || (fate == Fate.UNKNOWN && epoch >= asked);
    }
  }

  /** The outcome of a transaction, reduced to the cases that matter to a participant. */
  enum Fate {
    /** The log has no record of the transaction, or the record has expired. */
    UNKNOWN,
    /** The transaction is in progress, and a coordinator will call its participants. */
    UNFINISHED,
    /**
     * The transaction was confirmed: every participant has responded, or an operator has resolved
     * it.
     */
    DONE,
    /** The transaction was cancelled. */
    UNDONE
  }
}
