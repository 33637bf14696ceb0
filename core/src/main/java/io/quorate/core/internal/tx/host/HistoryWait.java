package io.quorate.core.internal.tx.host;

import io.quorate.core.internal.concurrent.Scheduler;
import io.quorate.core.internal.tx.engine.OutcomeFuture;
import io.quorate.core.internal.tx.engine.OutcomeWaiters;
import io.quorate.core.internal.tx.engine.Views;
import io.quorate.core.internal.tx.log.Membership.Peek;
import io.quorate.core.internal.tx.protocol.Protocols;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * One caller's wait for a transaction's history to answer a {@link Question}. It reads the history
 * once, and then receives the records that this process appends, or that the {@link OutcomeWatcher}
 * reads for all callers. It stays registered throughout, so a slow read causes no further read.
 */
public final class HistoryWait<T> {
  private static final long REREAD_NANOS_MIN = Duration.ofMillis(10).toNanos();
  private static final long REREAD_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  /** What a caller wants to know. */
  public interface Question<T> {
    /** Returns {@code null} if this history has no answer yet. */
    @Nullable T answer(List<LogRecord> history);

    /** Returns the answer for a transaction that is no longer pending, or after the wait. */
    T otherwise(Outcome<byte[]> outcome);

    /** Returns whether the answer can be in a {@code LAZY} record, which a read can miss. */
    boolean mayBeLazy(List<LogRecord> history);
  }

  private final CoordinatorHost host;
  private final Views views;
  private final Scheduler scheduler;
  private final TxId tx;
  private final Question<T> question;
  private final List<LogRecord> history = new ArrayList<>();
  private final Queue<List<LogRecord>> arrived = new ConcurrentLinkedQueue<>();

  /** Makes the watcher poll, and completes if this process can learn nothing more. */
  private final OutcomeFuture released = new OutcomeFuture();

  private volatile CompletableFuture<Boolean> news = new CompletableFuture<>();
  private Outcome.Pending<byte[]> pending;

  /** The number of records that {@link #judge} has seen. */
  private int judged;

  HistoryWait(
      CoordinatorHost host, Views views, Scheduler scheduler, TxId tx, Question<T> question) {
    this.host = host;
    this.views = views;
    this.scheduler = scheduler;
    this.tx = tx;
    this.question = question;
    pending = new Outcome.Pending<>(tx, Outcome.Direction.UNDECIDED, List.of());
  }

  T await(OutcomeWaiters waiters, Duration wait) {
    long endNanos = scheduler.ticker().nanos() + wait.toNanos();
    // Registered before the read, so that no record is missed.
    Runnable leave =
        waiters
            .followers()
            .add(
                tx,
                records -> {
                  arrived.add(records);
                  news.complete(true);
                });
    try {
      read();
      if (history.isEmpty() && host.outcome(tx).isEmpty()) {
        throw Protocols.unknown(tx);
      }
      T answer = judge();
      return answer != null ? answer : follow(waiters, endNanos);
    } finally {
      leave.run();
      released.cancel(false);
    }
  }

  private T follow(OutcomeWaiters waiters, long endNanos) {
    released.completeDirectlyIf(_ -> true);
    var _ = released.thenRun(() -> news.complete(true));
    waiters.add(tx, released);
    waiters.remember(pending);
    long rereadNanos = REREAD_NANOS_MIN;
    boolean isRereadDue = false;
    while (true) {
      news = new CompletableFuture<>();
      Outcome<byte[]> last = released.getNow(null);
      try {
        if (takeArrived() || isRereadDue) {
          read();
        }
      } catch (LogUnavailableException outage) {
        return question.otherwise(pending);
      }
      T answer = judge();
      if (answer != null) {
        return answer;
      }
      // A success without an answer has records that are still on their way to the log.
      if (last != null && !(last instanceof Outcome.Done)) {
        return question.otherwise(last instanceof Outcome.Pending ? pending : last);
      }
      long leftNanos = endNanos - scheduler.ticker().nanos();
      if (leftNanos <= 0 || host.isClosed() || Thread.currentThread().isInterrupted()) {
        return question.otherwise(pending);
      }
      boolean rereads = judged > 0 && question.mayBeLazy(history);
      scheduler.awaitInterruptibly(
          news, Duration.ofNanos(rereads ? Math.min(rereadNanos, leftNanos) : leftNanos));
      isRereadDue = rereads && !news.isDone() && !Thread.currentThread().isInterrupted();
      rereadNanos = Math.min(2 * rereadNanos, REREAD_NANOS_MAX);
    }
  }

  /** Returns the answer that new records give, or {@code null} if the wait goes on. */
  private @Nullable T judge() {
    if (judged == history.size()) {
      return null;
    }
    judged = history.size();
    T answer = question.answer(history);
    if (answer != null) {
      return answer;
    }
    Outcome<byte[]> outcome = views.standing(tx, history).outcome();
    if (outcome instanceof Outcome.Pending<byte[]> still) {
      pending = still;
      return null;
    }
    return question.otherwise(outcome);
  }

  /** Adds the records that have arrived, and returns whether any are missing before them. */
  private boolean takeArrived() {
    boolean hasGap = false;
    for (List<LogRecord> records = arrived.poll(); records != null; records = arrived.poll()) {
      hasGap |= !add(records);
    }
    return hasGap;
  }

  private boolean add(List<LogRecord> records) {
    records.stream().filter(record -> record.seq() == history.size()).forEachOrdered(history::add);
    return records.isEmpty() || records.getLast().seq() < history.size();
  }

  private void read() {
    Peek found = host.peek(tx);
    add(found == null ? host.history(tx) : found.history());
  }
}
