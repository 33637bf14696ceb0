package io.quorate.core.internal.tx.engine;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.runtime.CallScope;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A caller's request to begin a transaction.
 *
 * @param input encoded, as the protocol takes it
 * @param caller gets the outcome
 * @param from the context captured where it was requested
 * @param begun runs if this very start has begun the transaction, before any caller is answered;
 *     not where the id existed already
 * @param isInline whether calls are made on the thread that begins it
 * @param writtenAt when its first record was written, if outside of this runtime; {@code null}
 *     where that is still to be done
 */
record Start(
    TransactionProtocol<?> protocol,
    TxId tx,
    byte[] input,
    OutcomeFuture caller,
    CallScope.Surroundings from,
    Runnable begun,
    boolean isInline,
    @Nullable Instant writtenAt) {

  static Start of(
      TransactionProtocol<?> protocol,
      TxId tx,
      byte[] input,
      CallScope.Surroundings from,
      Runnable begun) {
    return new Start(protocol, tx, input, new OutcomeFuture(), from, begun, false, null);
  }

  static Start inline(
      TransactionProtocol<?> protocol, TxId tx, byte[] input, @Nullable Instant writtenAt) {
    return new Start(
        protocol, tx, input, new OutcomeFuture(), Observers.NOWHERE, () -> {}, true, writtenAt);
  }

  /** The same without a captured context, on threads of its own, as if nothing were written. */
  Start forRetry() {
    return new Start(protocol, tx, input, caller, Observers.NOWHERE, begun, false, null);
  }
}
