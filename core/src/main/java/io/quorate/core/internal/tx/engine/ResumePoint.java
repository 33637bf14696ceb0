package io.quorate.core.internal.tx.engine;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.Recovery;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.Transition;
import java.time.Instant;
import java.util.List;

/**
 * The result of loading a transaction: everything that is needed to resume it.
 *
 * @param history all records of the transaction; not empty
 * @param epoch the fencing token under which the transaction continues
 * @param afterCrash whether later records that were written asynchronously may have been lost
 * @param isSuspect whether several coordinators in a row have stopped without advancing the
 *     transaction, which suggests that one of its calls crashes the process
 */
public record ResumePoint(
    List<LogRecord> history, Epoch epoch, boolean afterCrash, boolean isSuspect) {

  /** Returns the factory of the transition that recovers the transaction. */
  <S> LogWriter.TransitionFactory<S> recovery(TransactionProtocol<S> protocol, Instant now) {
    Recovery recovery = new Recovery(history, epoch, now, afterCrash);
    return busy -> {
      Transition<S> recovered =
          isSuspect ? protocol.recoverSuspect(recovery, busy) : protocol.recover(recovery, busy);
      protocol.requireReadable(recovered.next());
      return recovered;
    };
  }
}
