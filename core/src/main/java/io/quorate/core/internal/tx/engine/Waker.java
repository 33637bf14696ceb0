package io.quorate.core.internal.tx.engine;

import io.quorate.core.internal.tx.log.Membership.Peek;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TransactionLogException;
import io.quorate.core.tx.machine.Effect;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.Transition;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import io.quorate.core.tx.runtime.CallScope;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies a reply or a signal to a saga that a replica has released cleanly, and lets that append
 * claim the saga. This takes one read and one commit, and no step is called before that commit.
 * Thread-safe.
 *
 * <p>Everything unusual needs an ordinary claim: an input that is refused or writes nothing, and a
 * saga that has other work, such as a due timer or a migration. A request that finds its saga still
 * owned has often overtaken the release, so it looks again after 5, 10, 20 and 40 ms before it goes
 * to the owner.
 */
final class Waker {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(5);
  private static final int PAUSES_MAX = 4;

  /**
   * An input on its way to a transaction.
   *
   * @param toOwner delivers it with an ordinary claim, or through the transaction's owner
   */
  record Delivery(
      TxId tx,
      Function<Instant, Input> input,
      CompletableFuture<Standing> result,
      Runnable toOwner) {

    private void run(Runnable next) {
      try {
        next.run();
      } catch (Throwable failed) {
        result.completeExceptionally(failed);
      }
    }
  }

  private final TransactionLog log;
  private final Views views;
  private final Collaborators with;

  Waker(TransactionLog log, Views views, Collaborators with) {
    this.log = log;
    this.views = views;
    this.with = with;
  }

  /** Reads the transaction if the input could wake it, and delivers the input. */
  void deliver(Delivery delivery) {
    deliver(delivery, 0);
  }

  /** Delivers an input to a transaction that the caller has just read. */
  void deliver(Delivery delivery, Peek found) {
    // The token of an earlier membership would be rejected, and would fence this one.
    Epoch token = found.token();
    boolean isCurrent =
        token == null || token.owner().equals(with.ownership().epochForNew().owner());
    route(delivery, isCurrent ? found : null, 0);
  }

  private void deliver(Delivery delivery, int pauses) {
    boolean mayWake =
        !with.table().isRunning(delivery.tx())
            && delivery.input().apply(Instant.EPOCH) instanceof Input.Request;
    route(delivery, mayWake ? with.ownership().peek(delivery.tx()) : null, pauses);
  }

  private void route(Delivery delivery, @Nullable Peek found, int pauses) {
    Epoch token = found == null ? null : found.token();
    if (found == null
        || with.table().isRunning(delivery.tx())
        || (token == null && !found.isOwned())) {
      delivery.toOwner().run();
    } else if (token == null) {
      pause(delivery, pauses);
    } else {
      var point = new ResumePoint(found.history(), token, false, false);
      with.table().submit(delivery.tx(), entry -> wake(entry, point, delivery, pauses));
    }
  }

  private void pause(Delivery delivery, int pauses) {
    Runnable retry =
        () -> {
          with.port().sleep(FIRST_PAUSE.multipliedBy(1L << pauses));
          with.lifecycle().requireRunning();
          deliver(delivery, pauses + 1);
        };
    Runnable next = pauses < PAUSES_MAX ? retry : delivery.toOwner();
    with.port().execute(RuntimePort.Context.DETACHED, () -> delivery.run(next));
  }

  private void wake(TransactionEntry entry, ResumePoint point, Delivery delivery, int pauses)
      throws TransactionLogException {
    try {
      boolean mayLoad = entry.running == null && !entry.isSkipped() && with.lifecycle().isRunning();
      LiveTransaction<?> live =
          mayLoad ? claim(entry, point, delivery.input().apply(log.now())) : null;
      if (live == null) {
        entry.afterJob(() -> delivery.run(delivery.toOwner()));
      } else {
        delivery.result().complete(live.standing());
      }
    } catch (SequenceConflictException anotherWasFaster) {
      entry.afterJob(() -> pause(delivery, pauses));
    } catch (Throwable failed) {
      delivery.result().completeExceptionally(RequestDispatcher.requestFailure(entry.tx, failed));
      throw failed;
    }
  }

  /** Returns {@code null} if the input needs an ordinary claim, which also reports any refusal. */
  private @Nullable LiveTransaction<?> claim(TransactionEntry entry, ResumePoint point, Input input)
      throws TransactionLogException {
    try {
      return claim(entry, views.reader(point.history()), point, input);
    } catch (UnreadableHistoryException notClaimed) {
      return null;
    }
  }

  private <S> @Nullable LiveTransaction<S> claim(
      TransactionEntry entry, TransactionProtocol<S> protocol, ResumePoint point, Input input)
      throws TransactionLogException, UnreadableHistoryException {
    Transition<S> idle;
    Transition<S> next;
    try {
      idle = point.recovery(protocol, input.now()).make(Map.of());
      if (!isOnlyWaiting(idle)) {
        return null;
      }
      next =
          with.writer()
              .writeAsClaim(
                  entry.tx, point.epoch(), busy -> protocol.step(idle.next(), input, busy));
    } catch (LogUnavailableException | IndeterminateException outage) {
      throw outage;
    } catch (RuntimeException notWritten) {
      return null;
    }
    if (next.records().isEmpty()) {
      return null;
    }
    CallScope.Scope trace = with.events().enterTrace(protocol, point);
    try {
      Stream<Effect> events = idle.effects().stream().filter(Effect.Emit.class::isInstance);
      List<Effect> effects = Stream.concat(events, next.effects().stream()).toList();
      var live = LiveTransaction.resumed(with, entry, protocol, point, next, () -> {});
      live.perform(new Transition<>(next.next(), next.records(), effects));
      return live;
    } finally {
      trace.close();
    }
  }

  private static boolean isOnlyWaiting(Transition<?> recovered) {
    return recovered.records().isEmpty()
        && recovered.effects().stream()
            .allMatch(effect -> effect instanceof Effect.Emit || effect instanceof Effect.WakeAt);
  }
}
