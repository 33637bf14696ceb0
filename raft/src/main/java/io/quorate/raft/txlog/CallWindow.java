package io.quorate.raft.txlog;

import io.quorate.raft.session.SessionClient;
import io.quorate.raft.session.SessionMachine;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * A sliding window over the calls of a client session. To deduplicate retries, the state machine
 * caches at most {@link SessionMachine#ANSWERS_MAX} responses per session, so a call waits while it
 * would be that far ahead of the oldest call in flight.
 */
final class CallWindow {
  private final SessionClient client;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition notFull = lock.newCondition();

  /** The sequence numbers of the calls in flight. */
  private final TreeSet<Long> inFlight = new TreeSet<>();

  private long last;

  CallWindow(SessionClient client) {
    this.client = client;
  }

  SessionClient client() {
    return client;
  }

  /**
   * Starts a call as soon as it fits into the window. Waits uninterruptibly and preserves the
   * interrupt flag.
   *
   * @param shouldRetry whether to keep retrying; see {@link SessionClient#call(byte[],
   *     BooleanSupplier)}
   * @return empty if the window stayed full until the deadline, in which case nothing was sent
   */
  Optional<CompletableFuture<byte[]>> begin(
      byte[] command, BooleanSupplier shouldRetry, Deadline deadline) {
    lock.lock();
    try {
      if (!awaitCapacity(deadline)) {
        return Optional.empty();
      }
      long number = ++last;
      inFlight.add(number);
      // Inside the lock, so that the session numbers its calls in the same order.
      CompletableFuture<byte[]> call = client.call(command, shouldRetry);
      return Optional.of(call.whenComplete((reply, failure) -> onCompleted(number)));
    } finally {
      lock.unlock();
    }
  }

  private boolean isFull() {
    return !inFlight.isEmpty() && last + 1 - inFlight.first() >= SessionMachine.ANSWERS_MAX;
  }

  private boolean awaitCapacity(Deadline deadline) {
    boolean interrupted = false;
    while (isFull() && deadline.leftNanos() > 0) {
      try {
        notFull.awaitNanos(deadline.leftNanos());
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return !isFull();
  }

  private void onCompleted(long number) {
    lock.lock();
    try {
      inFlight.remove(number);
      if (!isFull()) {
        notFull.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }
}
