package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.TransactionProtocol;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Implemented by a protocol whose calls may be queued after they have overloaded a participant.
 * Both methods are pure.
 *
 * @param <S> the protocol's state
 */
public interface QueuedCalls<S> extends TransactionProtocol<S> {
  /** Returns the name of a call's queue, or {@code null} if the call neither waits nor counts. */
  @Nullable String queue(S state, Call call);

  /** Returns the time by which a call and its retries should have ended, if there is one. */
  @Nullable Instant deadline(S state, Call call);
}
