package io.quorate.saga;

import io.quorate.core.internal.tx.call.CallbackFailures;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.TxEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Schedules the retries of a step whose semantic lock is held by another saga. */
final class SagaLocks {
  private static final Retry BACKOFF =
      Retry.exponential(Duration.ofMillis(10), Duration.ofMillis(500));

  private SagaLocks() {}

  /** Schedules the next attempt to acquire the lock, with exponential backoff. */
  static <I> void waitFor(
      SagaTransitionBuilder<I> builder, Step<I, ?> step, String lock, TxId holder) {
    SagaState.LockWait earlier = builder.state().lockWaits().get(step.name());
    Instant since = earlier == null ? builder.now() : earlier.since();
    int tries = earlier == null ? 1 : earlier.tries() + 1;
    Duration pause = BACKOFF.pauseAfter(tries, builder.tx().value().hashCode());
    builder.waitForLock(
        step.name(), new SagaState.LockWait(lock, since, tries, builder.now().plus(pause), holder));
    builder.emit(new TxEvent.WaitingForLock(builder.tx(), lock, holder));
  }

  /** Returns the locks that the saga's steps wait for. */
  static List<String> awaited(SagaState<?> state) {
    return state.lockWaits().isEmpty()
        ? List.of()
        : state.lockWaits().values().stream().map(SagaState.LockWait::lock).toList();
  }

  /** Makes the steps that wait for one lock due, and restarts their backoff. */
  static <I> SagaState<I> withoutBackoff(SagaState<I> state, String lock, Instant now) {
    Map<String, SagaState.LockWait> waits = new LinkedHashMap<>(state.lockWaits());
    waits.replaceAll((step, wait) ->
        wait.lock().equals(lock)
            ? new SagaState.LockWait(lock, wait.since(), /* tries= */ 1, now, wait.holder())
            : wait);
    return state.with(state.inFlight(), waits, state.polls());
  }

  /** Returns whether the step's lock timeout has expired. */
  static <I> boolean hasTimedOut(SagaTransitionBuilder<I> builder, Step<I, ?> step) {
    SagaState.LockWait wait = builder.state().lockWaits().get(step.name());
    return wait == null
        ? step.lockWait().isZero()
        : !builder.now().isBefore(wait.since().plus(step.lockWait()));
  }

  /** Computes and validates the name that the step {@code name} locks. */
  static <I> String nameFor(String name, Function<I, String> lock, I input) {
    @Nullable String lockName;
    try {
      lockName = lock.apply(input);
    } catch (Throwable raw) {
      Throwable thrown = CallbackFailures.printable(raw);
      throw new IllegalArgumentException("step %s: lock: %s".formatted(name, thrown), thrown);
    }
    if (lockName == null || lockName.isEmpty() || lockName.length() > LogRecord.LOCK_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "step %s: lock: %s (expected: 1..%d characters)"
              .formatted(
                  name,
                  lockName == null ? "null" : lockName.length() + " characters",
                  LogRecord.LOCK_LENGTH_MAX));
    }
    return lockName;
  }
}
