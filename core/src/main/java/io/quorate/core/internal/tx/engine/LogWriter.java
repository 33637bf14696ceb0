package io.quorate.core.internal.tx.engine;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LockHeldException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.machine.Transition;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Appends with a definite result: where it is not known whether a record is durable, the log is
 * read back until it is.
 */
public final class LogWriter {
  /** How often, and how far apart, the log is read back: for about a minute. */
  public static final Retry READ_BACK =
      Retry.exponential(Duration.ofMillis(20), Duration.ofSeconds(1)).attempts(60);

  /** A bound on how often one input is tried anew because locks were refused to it. */
  private static final int LOCK_REFUSALS_MAX = 1_000;

  /** Makes a transition, given the locks that were just refused. */
  interface TransitionFactory<S> {
    Transition<S> make(Map<String, TxId> busyLocks) throws UnreadableHistoryException;
  }

  /** The log does not accept these records, because of their size for example. */
  static final class RejectedException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    RejectedException(IllegalArgumentException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private final TransactionLog log;
  private final Retry readBack;
  private final Consumer<Duration> sleep;

  public LogWriter(TransactionLog log, Retry readBack, Consumer<Duration> sleep) {
    this.log = log;
    this.sleep = sleep;
    this.readBack = readBack;
  }

  /** Makes a transition whose records the log accepts, and returns it once they are appended. */
  <S> Transition<S> write(TxId tx, Epoch epoch, TransitionFactory<S> factory)
      throws FencedException,
          SequenceConflictException,
          LogFullException,
          UnreadableHistoryException {
    Map<String, TxId> busy = Map.of();
    for (int refusals = 0; refusals < LOCK_REFUSALS_MAX; refusals++) {
      Transition<S> transition = factory.make(busy);
      try {
        append(epoch, transition.records());
        return transition;
      } catch (IllegalArgumentException rejected) {
        throw new RejectedException(rejected);
      } catch (LockHeldException held) {
        Map<String, TxId> more = new HashMap<>(busy);
        more.put(held.lock(), held.holder());
        busy = Map.copyOf(more);
      }
    }
    throw new IllegalStateException(
        "transaction " + tx + " was refused locks " + LOCK_REFUSALS_MAX + " times for one input");
  }

  /**
   * Appends as {@link TransactionLog#append}; an indeterminate result is read back.
   *
   * @throws LogUnavailableException when the log does not work; nothing was written
   * @throws IndeterminateException when the log does not answer for so long that the result stays
   *     unknown
   */
  public void append(Epoch epoch, List<LogRecord> records)
      throws FencedException, SequenceConflictException, LockHeldException, LogFullException {
    if (records.isEmpty()) {
      return;
    }
    for (int attempt = 1; ; attempt++) {
      try {
        log.append(epoch, records);
        return;
      } catch (IndeterminateException unknown) {
        if (isWritten(epoch, records, unknown)) {
          return;
        }
        if (!readBack.allowsAfter(attempt)) {
          throw unknown;
        }
      }
    }
  }

  private boolean isWritten(Epoch epoch, List<LogRecord> records, IndeterminateException unknown)
      throws SequenceConflictException {
    LogRecord first = records.getFirst();
    List<LogRecord> history = readBack(first.tx(), log::read, unknown);
    if (history.size() <= first.seq()) {
      return false;
    }
    List<LogRecord> found = history.subList(first.seq(), history.size());
    if (found.size() >= records.size()
        && found.subList(0, records.size()).equals(records)
        && !isTakenOver(first.tx(), epoch, unknown)) {
      return true;
    }
    throw new SequenceConflictException(first.tx(), first.seq(), history.size());
  }

  /** A successor may have written equal records, so their effects are its to perform. */
  private boolean isTakenOver(TxId tx, Epoch epoch, IndeterminateException unknown) {
    return readBack(tx, log::head, unknown)
        .filter(head -> head.epoch() > epoch.number())
        .isPresent();
  }

  private <T> T readBack(TxId tx, Function<TxId, T> read, IndeterminateException unknown) {
    for (int attempt = 1; ; attempt++) {
      try {
        return read.apply(tx);
      } catch (LogUnavailableException still) {
        if (!readBack.allowsAfter(attempt)) {
          unknown.addSuppressed(still);
          throw unknown;
        }
        sleep.accept(readBack.pauseAfter(attempt, tx.hashCode()));
      }
    }
  }
}
