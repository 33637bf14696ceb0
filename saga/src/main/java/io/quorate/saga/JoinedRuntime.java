package io.quorate.saga;

import io.quorate.core.internal.tx.StoredTrace;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.runtime.CoordinatorState;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.core.tx.runtime.Standby;
import io.quorate.core.tx.runtime.TransactionReader;
import io.quorate.core.tx.runtime.TransactionRuntime;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * One of several instances on a log. While another one holds the log, starts are written there and
 * their outcomes are polled.
 */
final class JoinedRuntime implements SagaRuntime {
  /**
   * How far the log's time can be ahead in an instance that has opened it later than the holder.
   */
  private static final Duration SKEW = Duration.ofSeconds(2);

  private final JoinableLog log;
  private final Duration pollInterval;
  private final Map<ProtocolId, SagaProtocol<?>> protocols = new LinkedHashMap<>();
  private final TransactionReader reader;
  private final Standby<TransactionRuntime> standby;

  /** The last polled state of the sagas that callers wait for while another instance runs them. */
  private final Map<TxId, Outcome<byte[]>> polled = new ConcurrentHashMap<>();

  private volatile boolean closed;

  JoinedRuntime(JoinableLog log, RuntimeConfig config, List<SagaProtocol<?>> all) {
    for (SagaProtocol<?> each : all) {
      if (protocols.put(each.id(), each) != null) {
        throw new IllegalArgumentException(
            "sagas: %s twice (expected: each once)".formatted(each.id()));
      }
    }
    this.log = log;
    pollInterval = config.pollInterval();
    reader = new TransactionReader(log, all);
    RuntimeConfig once = config.withAcquireWait(Duration.ZERO);
    standby =
        Standby.of(() -> TransactionRuntime.open(log, all, once), TransactionRuntime::isRunning);
  }

  @Override
  public CompletableFuture<Outcome<byte[]>> start(ProtocolId id, TxId tx, byte[] input) {
    if (closed || local().isPresent()) {
      return requireLocal().start(id, tx, input);
    }
    SagaProtocol<?> protocol = protocols.get(id);
    if (protocol == null) {
      throw new IllegalArgumentException(
          "saga: %s (expected: one of %s)".formatted(id, protocols.keySet()));
    }
    try {
      submit(protocol, tx, input);
    } catch (RuntimeException notBegun) {
      return CompletableFuture.failedFuture(notBegun);
    }
    CompletableFuture<Outcome<byte[]>> answer = new CompletableFuture<>();
    Thread.startVirtualThread(() -> poll(tx, answer));
    return answer;
  }

  private void submit(SagaProtocol<?> protocol, TxId tx, byte[] input) {
    Instant now = log.now();
    LogRecord begin = protocol.enlist(tx, input, now, StoredTrace.current());
    try {
      log.submit(
          new LogRecord(
              tx, 0, begin.kind(), begin.force(), now.minus(SKEW), begin.locks(), begin.body()));
    } catch (SequenceConflictException exists) {
      TransactionReader.requireSame(protocol, tx, log.read(tx), input);
    }
  }

  private void poll(TxId tx, CompletableFuture<Outcome<byte[]>> answer) {
    Outcome<byte[]> known = new Outcome.Pending<>(tx, Outcome.Direction.UNDECIDED, List.of());
    try {
      while (!closed && !answer.isDone()) {
        known = outcome(tx).orElse(known);
        if (!(known instanceof Outcome.Pending)) {
          break;
        }
        polled.put(tx, known);
        LockSupport.parkNanos(pollInterval.toNanos());
      }
      answer.complete(known);
    } catch (RuntimeException logAway) {
      answer.complete(known);
    } finally {
      polled.remove(tx);
    }
  }

  @Override
  public Outcome<byte[]> pending(TxId tx) {
    return local()
        .map(local -> local.pending(tx))
        .or(() -> Optional.ofNullable(polled.get(tx)))
        .orElseGet(() -> new Outcome.Pending<>(tx, Outcome.Direction.UNDECIDED, List.of()));
  }

  @Override
  public Optional<Outcome<byte[]>> outcome(TxId tx) {
    Optional<TransactionRuntime> local = local();
    return local.isPresent() ? local.get().outcome(tx) : reader.outcome(tx);
  }

  @Override
  public CoordinatorState state() {
    return closed
        ? new CoordinatorState(CoordinatorState.Status.STOPPED, "the coordinator was closed")
        : local()
            .map(TransactionRuntime::state)
            .orElse(new CoordinatorState(CoordinatorState.Status.RUNNING, ""));
  }

  @Override
  public Optional<TransactionRuntime> local() {
    return standby.active();
  }

  @Override
  public TransactionRuntime requireLocal() {
    return standby.get();
  }

  @Override
  public void close() {
    closed = true;
    standby.close();
  }
}
