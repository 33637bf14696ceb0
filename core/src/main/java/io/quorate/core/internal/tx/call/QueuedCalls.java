package io.quorate.core.internal.tx.call;

import io.quorate.core.internal.tx.overload.CountedLimit;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.Transition;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Implemented by a protocol whose calls may wait for {@code atMost} or for a slow start, and which
 * can mark a waiting call as unsent. All methods are pure.
 *
 * <p>A queued call holds its slot while the end of its wait is written, and is not sent while the
 * log is unavailable. If it is cancelled in flight while others wait, it keeps the slot a little
 * longer, so that cancelling a batch does not speed up its queue.
 *
 * @param <S> the protocol's state
 */
public interface QueuedCalls<S> extends TransactionProtocol<S> {
  /** Returns the limit behind {@link #slots}, or {@code null} if the call has none. */
  @Nullable CountedLimit atMost(S state, Call call);

  /** Returns the name of a call's queue, or {@code null} if the call neither waits nor counts. */
  @Nullable String queue(S state, Call call);

  /** Returns whether a call is an action, rather than a compensation or a settling call. */
  boolean isAction(S state, Call call);

  /**
   * Returns whether a repeated call can afford to miss its turn, because it has attempts left, and
   * more than half of its key's lifetime.
   */
  boolean mayMissTurn(S state, Call call, Instant now);

  /** Returns the time by which a call and its retries should have ended, if there is one. */
  @Nullable Instant deadline(S state, Call call);

  /** Returns whether the {@link #deadline} cancels the call, and thereby ends its wait. */
  boolean isCancelledAtDeadline(S state, Call call);

  /** Returns whether a wait of this call is recorded, with {@link #markQueued}. */
  boolean mayMarkQueued(S state, Call call);

  /** Returns whether the log shows the call as unsent, so that it needs {@link #markSent}. */
  boolean isMarkedQueued(S state, Call call);

  /** Records that a call in flight has not been sent, unless that is no longer possible. */
  Transition<S> markQueued(S state, Call call, Instant now, Map<String, TxId> busyLocks);

  /**
   * Records that a queued call is about to be sent. It may be sent once the records are durable, if
   * it {@linkplain #isWanted is wanted} in the next state.
   */
  Transition<S> markSent(S state, Call call, Instant now, Map<String, TxId> busyLocks);
}
