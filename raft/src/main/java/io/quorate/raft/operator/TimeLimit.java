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

/** The time that a command has left. */
record TimeLimit(long endNanos) {
  private static final Duration PAUSE = Duration.ofMillis(50);

  static TimeLimit of(Duration time) {
    return new TimeLimit(Ticker.system().nanos() + time.toNanos());
  }

  /** At least a millisecond. */
  Duration left() {
    return Duration.ofNanos(Math.max(1_000_000, endNanos - Ticker.system().nanos()));
  }

  boolean isOver() {
    return Ticker.system().nanos() - endNanos >= 0;
  }

  /** Waits a moment before another attempt; returns false if there is no time for one. */
  boolean pause() {
    LockSupport.parkNanos(PAUSE.toNanos());
    return left().compareTo(PAUSE) > 0 && !Thread.currentThread().isInterrupted();
  }

  /** Waits for a condition; {@code otherwise} says how things stand if it does not come. */
  void until(BooleanSupplier condition, String otherwise) {
    while (!condition.getAsBoolean()) {
      if (!pause()) {
        throw new OperatorException(Reason.UNFINISHED, otherwise);
      }
    }
  }

  /** The same for a result. */
  <T> T await(CompletableFuture<T> result, String otherwise) {
    try {
      return result.get(left().toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RaftException cause
          ? new OperatorException(reason(cause), cause.getMessage())
          : new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OperatorException(Reason.UNFINISHED, otherwise);
    } catch (TimeoutException e) {
      throw new OperatorException(Reason.UNFINISHED, otherwise);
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
