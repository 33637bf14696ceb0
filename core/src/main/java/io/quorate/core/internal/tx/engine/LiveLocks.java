package io.quorate.core.internal.tx.engine;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.protocol.LockingProtocol;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLogException;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The semantic locks that one in-memory transaction holds or waits for. It keeps the engine's
 * {@link LockWaiters} current, and wakes them when the transaction ends. Except for {@link #wake},
 * it is accessed only by the transaction's jobs.
 */
final class LiveLocks<S> {
  /** How long a lock counts as busy after a waiter has found a new holder. */
  private static final Duration BUSY_FOR = Duration.ofSeconds(1);

  /** The holder that the log has last named for a lock, and until when the lock counts as busy. */
  private record Denial(TxId holder, Instant busyUntil) {}

  private final Collaborators with;
  private final LiveTransaction<S> live;
  private final @Nullable LockingProtocol<S> protocol;

  /** Sorted, so that a simulation wakes the waiters of several locks in a reproducible order. */
  private final Set<String> held = new TreeSet<>();

  /** The locks for which this transaction is among the {@link LockWaiters}. */
  private List<String> awaited = List.of();

  /** The last denial of each awaited lock. */
  private final Map<String, Denial> denials = new HashMap<>();

  @SuppressWarnings("unchecked") // A protocol has one type of state.
  LiveLocks(Collaborators with, LiveTransaction<S> live) {
    this.with = with;
    this.live = live;
    protocol = live.protocol() instanceof LockingProtocol<?> own ? (LockingProtocol<S>) own : null;
  }

  /** Notes the locks that records in the log have acquired. */
  void onAcquired(List<LogRecord> records) {
    for (LogRecord record : records) {
      for (String lock : record.locks()) {
        held.add(lock);
        with.lockWaiters().addHolder(lock, live.tx());
      }
    }
  }

  /** Follows a transition whose state is published. */
  void onTransition(List<LogRecord> records) {
    onAcquired(records);
    if (protocol != null) {
      await(protocol.awaitedLocks(live.state()));
    }
    if (!records.isEmpty() && records.getLast().kind() == LogRecord.Kind.END) {
      forgetHeld();
      held.forEach(with.lockWaiters()::wakeOldest);
    }
  }

  /**
   * Adds to the log's denials the awaited locks whose holder is in this engine's memory. Asking the
   * log for those would delay the holder's appends, and overtake the waiter that its end wakes.
   */
  Map<String, TxId> withKnownHolders(Map<String, TxId> denied) {
    if (awaited.isEmpty()) {
      return denied;
    }
    Map<String, TxId> busy = new HashMap<>(denied);
    for (String lock : awaited) {
      TxId holder = with.lockWaiters().holder(lock);
      // Another step of this transaction may have acquired the lock meanwhile.
      if (holder != null && !held.contains(lock) && with.table().isRunning(holder)) {
        busy.putIfAbsent(lock, holder);
      }
    }
    return busy;
  }

  /** Notes that the log has denied an awaited lock. */
  void onDenied(String lock, TxId holder) {
    Denial last = denials.get(lock);
    if (last == null) {
      denials.put(lock, new Denial(holder, Instant.MIN));
    } else if (!last.holder().equals(holder)) {
      denials.put(lock, new Denial(holder, live.now().plus(BUSY_FOR)));
    }
  }

  /**
   * Returns the state for a timer's tick. Nothing wakes a waiter when a holder on another replica
   * ends, so a busy lock would stay idle for much of a backoff. The oldest waiter therefore polls
   * such a lock at the shortest backoff, on behalf of all waiters of this engine.
   */
  S beforePoll(S state) {
    S adjusted = state;
    for (String lock : awaited) {
      Denial last = denials.get(lock);
      if (last != null
          && live.now().isBefore(last.busyUntil())
          && !with.table().isRunning(last.holder())
          && with.lockWaiters().oldest(lock) == this
          && with.lockWaiters().admitQuickPolls(lock, live.now(), last.busyUntil())) {
        adjusted = requireNonNull(protocol).withoutBackoff(adjusted, lock, live.now());
      }
    }
    return adjusted;
  }

  void onEvicted() {
    forgetHeld();
    await(List.of());
  }

  private void forgetHeld() {
    held.forEach(lock -> with.lockWaiters().removeHolder(lock, live.tx()));
  }

  /** Replaces the awaited locks. A wait that continues keeps its place. */
  private void await(List<String> locks) {
    if (locks.equals(awaited)) {
      return;
    }
    for (String lock : awaited) {
      if (!locks.contains(lock)) {
        with.lockWaiters().remove(lock, this);
        denials.remove(lock);
      }
    }
    locks.forEach(lock -> with.lockWaiters().add(lock, this));
    awaited = locks;
  }

  /**
   * Requests a released lock in the background. A closing engine wakes nobody: each waiter would
   * prolong the shutdown, and the last one would hold the lock until it is recovered.
   */
  void wake(String lock) {
    if (with.lifecycle().isRunning()) {
      with.table().submit(live.tx(), entry -> request(lock));
    }
  }

  private void request(String lock) throws TransactionLogException, UnreadableHistoryException {
    try {
      if (protocol != null && awaited.contains(lock)) {
        Loggers.ignoringFailure(() ->
            Loggers.of(with.port()).debug("lock waiter woken tx={} lock={}", live.tx(), lock));
        live.tickFrom(protocol.withoutBackoff(live.state(), lock, live.now()));
      }
    } catch (Throwable failed) {
      onEvicted(); // The failure is about to evict the transaction.
      throw failed;
    } finally {
      // A waiter that was cancelled, has timed out or has left memory passes the wake-up on. One
      // that still waits has lost the lock to a new holder, whose end wakes it again.
      if (!held.contains(lock) && !awaited.contains(lock)) {
        with.lockWaiters().wakeOldest(lock);
      }
    }
  }
}
