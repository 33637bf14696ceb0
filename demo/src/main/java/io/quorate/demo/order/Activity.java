package io.quorate.demo.order;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.machine.Recovery;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.machine.TxObserver;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import io.quorate.demo.wire.StandingReply;
import io.quorate.demo.wire.Takeover;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.SagaTimeline;
import java.time.Instant;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the sagas that this replica takes over, and the calls that it retries.
 * Thread-safe.
 *
 * <p>Not every saga that is resumed from the log is a takeover. One that is parked or waits for its
 * approval has no owner, and any replica claims it when it can continue. Every other saga stays
 * with its owner, since no backoff of {@link PlaceOrder} exceeds {@code evictAfter}, and is resumed
 * only if that owner has died or lost its lease.
 */
final class Activity implements TxObserver {
  private static final Logger LOGGER = LoggerFactory.getLogger(Activity.class);

  private static final int LATEST_MAX = 5;

  private final TransactionLog log;
  private final SagaDefinition<?> saga;
  private final Executor reader;
  private final LongAdder retried = new LongAdder();
  private final LongAdder takenOver = new LongAdder();
  private final Deque<Takeover> latest = new ConcurrentLinkedDeque<>();

  /**
   * Creates the observer.
   *
   * @param reader the executor on which the log is read, because an observer must not block
   */
  Activity(TransactionLog log, SagaDefinition<?> saga, Executor reader) {
    this.log = log;
    this.saga = saga;
    this.reader = reader;
  }

  @Override
  public void on(TxEvent event) {
    if (event instanceof TxEvent.Recovered resumed) {
      reader.execute(() -> countIfTakeover(resumed));
    } else if (event instanceof TxEvent.RetryScheduled again) {
      retried.increment();
      LOGGER.info("call retried call={} cause={}", again.ref().key(), again.cause());
    }
  }

  private void countIfTakeover(TxEvent.Recovered resumed) {
    try {
      // The saga is running again, so only its first records show the state in which it was found.
      List<LogRecord> history = log.read(resumed.tx()).subList(0, resumed.records());
      if (hadOwner(history)) {
        count(resumed.tx().value(), history);
        LOGGER.info("saga taken over tx={} records={}", resumed.tx(), resumed.records());
      }
    } catch (UnreadableHistoryException | RuntimeException failed) {
      LOGGER.warn("resumed saga not counted tx={}", resumed.tx(), failed);
    }
  }

  private boolean hadOwner(List<LogRecord> history) throws UnreadableHistoryException {
    // standing() derives the saga's status from its log records.
    Outcome<byte[]> outcome =
        saga.protocol().standing(new Recovery(history, Epoch.NONE, log.now(), false)).outcome();
    boolean awaitsApproval =
        outcome instanceof Outcome.Pending<byte[]> pending
            && pending.waitingFor().contains(PlaceOrder.APPROVAL.name());
    return !awaitsApproval && history.getLast().kind() != LogRecord.Kind.PARK;
  }

  private void count(String id, List<LogRecord> history) throws UnreadableHistoryException {
    Instant lastEvent = requireNonNull(new SagaTimeline().read(history).events().getLast().at());
    latest.addFirst(
        Takeover.newBuilder().setId(id).setLastEventMillis(lastEvent.toEpochMilli()).build());
    if (latest.size() > LATEST_MAX) {
      latest.pollLast();
    }
    takenOver.increment();
  }

  /** Returns this observer's part of the replica's status: takeovers and retries. */
  StandingReply.Builder standing() {
    return StandingReply.newBuilder()
        .setRecovered(takenOver.sum())
        .addAllTakeovers(latest)
        .setRetried(retried.sum());
  }
}
