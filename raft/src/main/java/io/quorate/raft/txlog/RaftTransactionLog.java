package io.quorate.raft.txlog;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.core.time.Timers;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LockHeldException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.raft.RaftNode;
import io.quorate.raft.txlog.TableReply.Acquired;
import io.quorate.raft.txlog.TableReply.Conflict;
import io.quorate.raft.txlog.TableReply.Done;
import io.quorate.raft.txlog.TableReply.Fenced;
import io.quorate.raft.txlog.TableReply.Full;
import io.quorate.raft.txlog.TableReply.Held;
import io.quorate.raft.txlog.TableReply.Locked;
import io.quorate.raft.txlog.TableReply.Outcome;
import io.quorate.raft.txlog.TransactionTable.ReadResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transaction log that is replicated by a Raft group. Coordinators on any of its nodes share it:
 * when the one that holds the epoch fails, another one takes over and finds every acknowledged
 * record.
 *
 * <pre>{@code
 * TransactionTable table = new TransactionTable();
 * RaftNode node = server.join(replica, members, new SessionMachine(table, 1_000));
 * try (TransactionLog log = RaftTransactionLog.open(node, table, RaftLogConfig.defaults())) {
 *   Epoch epoch = log.acquire("shop-1", Duration.ofSeconds(10));
 *   log.append(epoch, List.of(begin));
 * }
 * }</pre>
 *
 * <p><b>Durability.</b> An append, LAZY ones included, returns once a quorum has fsynced it and it
 * was applied. An append that is retried because its response was lost takes effect only once.
 *
 * <p><b>Fencing.</b> The epoch is checked when an append is applied, in log order, which is the
 * same on all nodes. It does not depend on clocks.
 *
 * <p><b>Reads</b> are linearizable on every node. While the outcome of an append by this log is
 * unknown, reads wait for it, so that their result cannot be changed by it later.
 *
 * <p><b>Time</b> starts from the wall clock of the node that opens the log, or from the group's
 * time if that is later, and advances by the ticker. So a node whose wall clock is ahead moves the
 * time of all nodes forward: timers and leases expire early, but nothing else is affected.
 *
 * <p><b>Failure.</b> Without a quorum, calls fail after {@link RaftLogConfig#timeout()}: with
 * {@link LogUnavailableException} if nothing was written, or with {@link IndeterminateException} if
 * the outcome is unknown.
 *
 * <p><b>Threads.</b> As specified by {@link TransactionLog}; uses one daemon thread, {@code
 * quorate-raft-txlog}.
 */
public final class RaftTransactionLog implements TransactionLog {
  private static final Logger LOG = LoggerFactory.getLogger(RaftTransactionLog.class);

  private final RaftNode node;
  private final TransactionTable table;
  private final RaftLogConfig config;
  private final Timers timers;
  private final GroupCalls calls;
  private final LogClock clock;
  private final Set<Epoch> acquired = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean closed = new AtomicBoolean();

  private RaftTransactionLog(RaftNode node, TransactionTable table, RaftLogConfig config) {
    this.node = node;
    this.table = table;
    this.config = config;
    timers = Timers.system("quorate-raft-txlog");
    calls = new GroupCalls(node, timers, config);
    clock = new LogClock(config.ticker(), config.wall().instant());
  }

  /**
   * Opens the transaction log of a group.
   *
   * @param node this server's node in the group. The log does not close it; close the log first
   * @param table the state machine with which {@code node} joined the group, wrapped in a {@code
   *     SessionMachine}
   * @throws LogUnavailableException if the group has no leader or does not respond
   */
  public static RaftTransactionLog open(
      RaftNode node, TransactionTable table, RaftLogConfig config) {
    requireNonNull(node, "node");
    requireNonNull(table, "table");
    requireNonNull(config, "config");
    RaftTransactionLog log = new RaftTransactionLog(node, table, config);
    try {
      log.clock.advancePastReserved(log.calls.read(table::stats).latest());
      log.call(new TableCommand.Tick(log.clock.reading()));
      return log;
    } catch (RuntimeException | Error e) {
      log.timers.close();
      throw e;
    }
  }

  private String name() {
    return "the log of group " + node.group();
  }

  @Override
  public Epoch acquire(String owner, Duration lease) throws EpochHeldException {
    requireOpen();
    Epoch requested = new Epoch(owner, 0); // Validates the owner's name.
    Require.positive("lease", lease);
    clock.advancePastReserved(calls.read(table::stats).latest());
    Instant reading = clock.reading();
    Outcome outcome =
        call(new TableCommand.Acquire(reading, requested.owner(), lease, config.limits()));
    return switch (outcome) {
      case Acquired next -> {
        Epoch epoch = new Epoch(owner, next.epoch());
        acquired.add(epoch);
        LOG.info("epoch acquired: group={} epoch={} lease={}", node.group(), epoch, lease);
        yield epoch;
      }
      case Held held -> throw new EpochHeldException(name(), held.holder(), held.remaining());
      default -> throw unexpected(outcome);
    };
  }

  @Override
  public void renew(Epoch epoch) throws FencedException {
    requireOpen();
    Outcome outcome = call(new TableCommand.Renew(clock.reading(), epoch.number()));
    switch (outcome) {
      case Done done -> {}
      case Fenced fenced -> throw new FencedException(epoch, fenced.newest());
      default -> throw unexpected(outcome);
    }
  }

  @Override
  public void release(Epoch epoch) {
    requireNonNull(epoch, "epoch");
    if (!closed.get()) {
      releaseQuietly(epoch);
    }
  }

  private void releaseQuietly(Epoch epoch) {
    acquired.remove(epoch);
    try {
      call(new TableCommand.Release(clock.reading(), epoch.number()));
    } catch (LogUnavailableException unavailable) {
      LOG.warn(
          "epoch not released: group={} epoch={} cause={}",
          node.group(),
          epoch,
          unavailable.getMessage());
    }
  }

  @Override
  public void append(Epoch epoch, List<LogRecord> given)
      throws FencedException, SequenceConflictException, LockHeldException, LogFullException {
    List<LogRecord> records = Sequence.require(given);
    requireOpen();
    LogRecord first = records.getFirst();
    TableCommand append = new TableCommand.Append(clock.reading(), epoch.number(), records);
    requireWithinSizeLimit(append);
    Outcome outcome;
    try {
      outcome = onReply(append, calls.call(append));
    } catch (OutcomeUnknownException unknown) {
      throw new IndeterminateException(
          "transaction %s: record %d: %s".formatted(first.tx(), first.seq(), unknown.getMessage()),
          unknown);
    }
    switch (outcome) {
      case Done done -> {}
      case Fenced fenced -> throw new FencedException(epoch, fenced.newest());
      case Conflict conflict -> throw conflict(first, conflict.expected());
      case Locked locked -> throw new LockHeldException(locked.lock(), locked.holder());
      case Full full ->
          throw new LogFullException(
              ("transaction %s: open transactions hold %d bytes, and the liveBytesMax"
                      + " limit is reached; retry when some have finished, or raise it")
                  .formatted(first.tx(), full.liveBytes()));
      default -> throw unexpected(outcome);
    }
  }

  private void requireWithinSizeLimit(TableCommand append) {
    long size = CommandCodec.size(append);
    if (size > config.appendBytesMax()) {
      throw new IllegalArgumentException(
          "records: %d bytes (expected: <= appendBytesMax, %d)"
              .formatted(size, config.appendBytesMax()));
    }
  }

  private static SequenceConflictException conflict(LogRecord first, int expected) {
    return expected == Conflict.ENDED
        ? SequenceConflictException.ended(first.tx(), first.seq())
        : new SequenceConflictException(first.tx(), first.seq(), expected);
  }

  /**
   * Applies a command that is safe to repeat, so an unknown outcome is reported as unavailability.
   */
  private Outcome call(TableCommand command) {
    try {
      return onReply(command, calls.call(command));
    } catch (OutcomeUnknownException unknown) {
      throw new LogUnavailableException(name() + ": " + unknown.getMessage(), unknown);
    }
  }

  private Outcome onReply(TableCommand command, TableReply reply) {
    clock.committed(command.reading());
    clock.advanceTo(reply.latest());
    return reply.outcome();
  }

  private IllegalStateException unexpected(Outcome outcome) {
    return new IllegalStateException(
        "%s returned %s, which this release does not support".formatted(name(), outcome));
  }

  private <T> ReadResult<T> linearizableRead(Supplier<ReadResult<T>> lookup) {
    ReadResult<T> seen = calls.read(lookup);
    clock.advanceTo(seen.latest());
    return seen;
  }

  @Override
  public List<LogRecord> read(TxId tx) {
    requireNonNull(tx, "tx");
    requireOpen();
    return linearizableRead(() -> table.read(tx)).value();
  }

  @Override
  public Optional<TxHead> head(TxId tx) {
    requireNonNull(tx, "tx");
    requireOpen();
    return linearizableRead(() -> table.head(tx)).value();
  }

  @Override
  public List<TxHead> due(Epoch epoch, int limit) throws FencedException {
    Require.atLeast("limit", limit, 1);
    requireOpen();
    Instant reading = clock.reading();
    ReadResult<Optional<List<TxHead>>> seen =
        linearizableRead(() -> table.due(epoch.number(), reading, limit));
    if (seen.value().isEmpty()) {
      throw new FencedException(epoch, seen.newest());
    }
    return seen.value().get();
  }

  @Override
  public List<TxHead> list(Set<TxHead.Status> statuses, @Nullable TxId after, int limit) {
    Require.atLeast("limit", limit, 1);
    requireOpen();
    Set<TxHead.Status> wanted = Set.copyOf(statuses);
    return linearizableRead(() -> table.list(wanted, after, limit)).value();
  }

  /** Returns the current size of the table, using a linearizable read. */
  public TableStats stats() {
    requireOpen();
    return linearizableRead(table::stats).value();
  }

  @Override
  public Instant now() {
    requireOpen();
    return clock.now(this::commitTime);
  }

  private CompletableFuture<?> commitTime(Instant reading) {
    TableCommand tick = new TableCommand.Tick(reading);
    return calls.begin(tick).thenApply(reply -> onReply(tick, reply));
  }

  private void requireOpen() {
    if (closed.get()) {
      throw new IllegalStateException(name() + " is closed");
    }
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    acquired.forEach(this::releaseQuietly);
    calls.close(config.timeout());
    timers.close();
  }
}
