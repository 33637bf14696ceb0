package io.quorate.testkit.crash;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LockHeldException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.testkit.seed.SeededRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The log as the runtime of one process sees it, with simulated time and a choice point before each
 * append. Faults reach the runtime as the exceptions that a real log throws. Not thread-safe.
 */
final class FaultInjectingLog<S> implements TransactionLog {
  /** Shared, because a stack trace costs about as much as a whole run. */
  @SuppressWarnings("StaticAssignmentOfThrowable")
  private static final LogUnavailableException UNAVAILABLE =
      new LogUnavailableException("injected outage");

  private final Run<S> run;
  private final SimProcess<S> process;
  private final TransactionLog log;
  private boolean isUnavailable;
  private boolean hasFenced;

  FaultInjectingLog(Run<S> run, SimProcess<S> process) {
    this.run = run;
    this.process = process;
    this.log = process.handle().log();
  }

  boolean isUnavailable() {
    return isUnavailable;
  }

  void endOutage() {
    isUnavailable = false;
  }

  /** Returns whether the runtime has received a {@link FencedException}. */
  boolean hasFenced() {
    return hasFenced;
  }

  private void requireAvailable() {
    if (isUnavailable || process.isDead()) {
      throw UNAVAILABLE;
    }
  }

  @Override
  public void append(Epoch epoch, List<LogRecord> records)
      throws FencedException, LockHeldException {
    requireAvailable();
    Fault fault = null;
    try {
      fault =
          run.faultBeforeAppend(crashPoint(process.port().current().input(), records.getFirst()));
      appendWith(fault, epoch, records);
    } catch (RuntimeException | Error failed) {
      run.fail(failed);
    }
    if (fault == Fault.LOG_AWAY_WRITTEN) {
      throw new IndeterminateException("injected loss of the response", UNAVAILABLE);
    }
    requireAvailable();
  }

  private void appendWith(@Nullable Fault fault, Epoch epoch, List<LogRecord> records)
      throws FencedException, LockHeldException {
    switch (fault) {
      case null -> {
        appendAsOwner(epoch, records);
        process.port().current().onAppended(records);
      }
      case CRASH -> run.crash(process, "before " + describe(records));
      case PAUSE -> appendAfterPause(epoch, records);
      case LOG_AWAY_LOST -> isUnavailable = true;
      case LOG_AWAY_WRITTEN -> {
        appendAsOwner(epoch, records);
        isUnavailable = true;
      }
      default -> throw new IllegalStateException("fault " + fault + " does not apply to an append");
    }
  }

  private void appendAsOwner(Epoch epoch, List<LogRecord> records) throws LockHeldException {
    try {
      write(epoch, records);
    } catch (LockHeldException held) {
      run.note(process.name(), "locked", held.lock().hashCode(), held::getMessage);
      throw held;
    } catch (SequenceConflictException | FencedException rejected) {
      throw new IllegalStateException(
          "append rejected although no other coordinator is writing", rejected);
    }
  }

  private void appendAfterPause(Epoch epoch, List<LogRecord> records) throws FencedException {
    run.pause(process, "before " + describe(records));
    run.note(process.name(), "resumed", 0, () -> "appends " + describe(records));
    try {
      write(epoch, records);
    } catch (FencedException | SequenceConflictException | LockHeldException refused) {
      run.note(process.name(), "refused", 0, () -> String.valueOf(refused.getMessage()));
      if (refused instanceof FencedException fenced) {
        hasFenced = true;
        throw fenced;
      }
    }
  }

  private void write(Epoch epoch, List<LogRecord> records)
      throws FencedException, SequenceConflictException, LockHeldException {
    try {
      log.append(epoch, process.handle().toWrite(records));
    } catch (LogFullException full) {
      throw new IllegalStateException("the log is unexpectedly full", full);
    }
    run.note(process.name(), "append", key(records), () -> describe(records));
    run.monitor().appended(records.getFirst().tx(), epoch);
  }

  @Override
  public List<LogRecord> read(TxId tx) {
    return query(() -> log.read(tx));
  }

  @Override
  public Optional<TxHead> head(TxId tx) {
    return query(() -> log.head(tx));
  }

  /** Fails the run if the underlying log fails, which the runtime would tolerate. */
  private <T> T query(Supplier<T> query) {
    requireAvailable();
    try {
      return query.get();
    } catch (RuntimeException | Error failed) {
      run.fail(failed);
      throw failed;
    }
  }

  @Override
  public List<TxHead> due(Epoch epoch, int limit) throws FencedException {
    requireAvailable();
    return ofThisRun(log.due(epoch, limit));
  }

  @Override
  public List<TxHead> list(Set<TxHead.Status> statuses, @Nullable TxId after, int limit) {
    return ofThisRun(query(() -> log.list(statuses, after, limit)));
  }

  /** Hides the transactions that earlier runs have left in a real log. */
  private List<TxHead> ofThisRun(List<TxHead> heads) {
    String prefix = process.handle().prefix();
    return heads.stream().filter(head -> head.tx().value().startsWith(prefix)).toList();
  }

  @Override
  public Instant now() {
    return run.now();
  }

  @Override
  public Epoch acquire(String owner, Duration lease) {
    throw managedBySimulator();
  }

  @Override
  public void renew(Epoch epoch) {
    throw managedBySimulator();
  }

  @Override
  public void release(Epoch epoch) {
    throw managedBySimulator();
  }

  @Override
  public void close() {
    throw managedBySimulator();
  }

  private static UnsupportedOperationException managedBySimulator() {
    return new UnsupportedOperationException("the simulator manages the log and its lease");
  }

  private static long crashPoint(String input, LogRecord record) {
    return SeededRandom.mix(
        31L * input.hashCode() + 7L * record.seq() + record.kind().name().hashCode());
  }

  private static long key(List<LogRecord> records) {
    long key = 1;
    for (LogRecord record : records) {
      key = 31 * key + record.seq();
      key = 31 * key + record.kind().name().hashCode();
      key = 31 * key + record.force().name().hashCode();
      key = 31 * key + Arrays.hashCode(record.body());
    }
    return key;
  }

  private static String describe(List<LogRecord> records) {
    StringBuilder text = new StringBuilder();
    for (LogRecord record : records) {
      text.append(text.isEmpty() ? "" : ", ")
          .append(record.tx())
          .append('#')
          .append(record.seq())
          .append(' ')
          .append(record.kind())
          .append(record.force() == LogRecord.Force.LAZY ? " lazy" : " fsync");
    }
    return text.toString();
  }
}
