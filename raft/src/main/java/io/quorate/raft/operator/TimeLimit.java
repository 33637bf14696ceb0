package io.quorate.raft.operator;

import io.quorate.core.time.Ticker;
import io.quorate.raft.RaftException;
import io.quorate.raft.operator.OperatorException.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The deadline of an operator command, on the monotonic clock. */
record TimeLimit(long endNanos) {
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  static TimeLimit of(Duration time) {
    return new TimeLimit(Ticker.system().nanos() + time.toNanos());
  }

  /** Returns the remaining time, but at least one millisecond. */
  Duration left() {
    return Duration.ofNanos(Math.max(1_000_000, endNanos - Ticker.system().nanos()));
  }

  boolean isOver() {
    return Ticker.system().nanos() - endNanos >= 0;
  }

  /**
   * Sleeps before a retry; returns false if the deadline is too close or the thread was
   * interrupted.
   */
  boolean pause() {
    LockSupport.parkNanos(RETRY_DELAY.toNanos());
    return left().compareTo(RETRY_DELAY) > 0 && !Thread.currentThread().isInterrupted();
  }

  /** Polls until a condition holds, and fails with the given message if the deadline expires. */
  void until(BooleanSupplier condition, String timeoutMessage) {
    while (!condition.getAsBoolean()) {
      if (!pause()) {
        throw new OperatorException(Reason.UNFINISHED, timeoutMessage);
      }
    }
  }

  /** Waits for a result, and fails with the given message if the deadline expires. */
  <T> T await(CompletableFuture<T> result, String timeoutMessage) {
    try {
      return result.get(left().toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RaftException cause
          ? new OperatorException(reason(cause), cause.getMessage())
          : new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OperatorException(Reason.UNFINISHED, timeoutMessage);
    } catch (TimeoutException e) {
      throw new OperatorException(Reason.UNFINISHED, timeoutMessage);
    }
  }

  private static Reason reason(RaftException failure) {
    if (failure instanceof RaftException.Refused refused) {
      return switch (refused.why()) {
        case NOT_LEADER, TRANSFERRING, NOT_READY, CHANGE_IN_PROGRESS -> Reason.UNAVAILABLE;
        default -> Reason.REFUSED;
      };
    }
    return failure instanceof RaftException.Superseded ? Reason.UNAVAILABLE : Reason.UNFINISHED;
  }
}
