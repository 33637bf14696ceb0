package io.quorate.etcd.internal.server;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.quorate.core.time.Ticker;
import io.quorate.etcd.internal.machine.EtcdError;
import io.quorate.etcd.internal.machine.Group;
import io.quorate.etcd.internal.machine.LocalResults;
import io.quorate.raft.RaftException;
import io.quorate.raft.RaftNode;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.core.RoleChange;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Adapts a Raft node to {@link ServerGroup}, adding timeouts, retries and etcd's errors.
 *
 * <p>Like etcd, a call waits through a leader election until it times out. Commands are not
 * idempotent, so a proposal is retried only if it certainly had no effect: it was rejected, or its
 * log entry was superseded. An unknown outcome is reported to the client as a timeout.
 */
final class RaftGroup implements ServerGroup {
  /**
   * Has a thread of its own, which ends when idle. The application around an in-process cluster may
   * occupy the common pool and the carriers of virtual threads.
   */
  private static final Executor RETRIES =
      new ThreadPoolExecutor(
          0,
          1,
          100,
          MILLISECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().name("quorate-etcd-retry").daemon().factory());

  private static final Executor RETRY_DELAY =
      CompletableFuture.delayedExecutor(10, MILLISECONDS, RETRIES);

  private final RaftNode node;
  private final Ticker ticker;
  private final Duration timeout;
  private final Function<byte[], CompletableFuture<byte[]>> proposer;

  /**
   * Creates the adapter.
   *
   * @param timeout the timeout of a call, including its retries
   */
  public RaftGroup(RaftNode node, Ticker ticker, Duration timeout) {
    this(node, ticker, timeout, node::propose);
  }

  private RaftGroup(
      RaftNode node,
      Ticker ticker,
      Duration timeout,
      Function<byte[], CompletableFuture<byte[]>> proposer) {
    this.proposer = proposer;
    this.node = node;
    this.ticker = ticker;
    this.timeout = timeout;
  }

  /** Returns a group whose proposals complete when this node has applied them. */
  static RaftGroup applyingLocally(
      RaftNode node, Ticker ticker, Duration timeout, LocalResults results) {
    Group direct = new Direct(node);
    return new RaftGroup(node, ticker, timeout, command -> results.propose(direct, command));
  }

  /** The node without retries and timeouts. */
  private record Direct(RaftNode node) implements Group {
    @Override
    public CompletableFuture<byte[]> propose(byte[] command) {
      return node.propose(command);
    }

    @Override
    public <T> CompletableFuture<T> read(Supplier<T> lookup) {
      return node.read(lookup);
    }

    @Override
    public void execute(Runnable task) {
      node.execute(task);
    }
  }

  @Override
  public CompletableFuture<byte[]> propose(byte[] command) {
    return withTimeout(ticker, timeout, () -> proposer.apply(command));
  }

  @Override
  public <T> CompletableFuture<T> read(Supplier<T> lookup) {
    return withTimeout(ticker, timeout, () -> node.read(lookup));
  }

  @Override
  public void execute(Runnable task) {
    node.execute(task);
  }

  @Override
  public RoleChange role() {
    return node.role();
  }

  @Override
  public CompletableFuture<Position> position() {
    return node.status()
        .thenApply(status -> new Position(status.commitIndex(), status.appliedIndex()));
  }

  @Override
  public CompletableFuture<Boolean> isLearner() {
    return node.status().thenApply(now -> MemberTable.isLearner(now.membership(), node.self()));
  }

  @Override
  public CompletableFuture<Void> moveLeader(long to) {
    return node.transferLeadership(to)
        .orTimeout(timeout.toMillis(), MILLISECONDS)
        .exceptionallyCompose(failed -> CompletableFuture.failedFuture(toEtcdError(cause(failed))));
  }

  static <T> CompletableFuture<T> withTimeout(
      Ticker ticker, Duration timeout, Supplier<CompletableFuture<T>> call) {
    return withRetries(ticker, call, ticker.nanos() + timeout.toNanos())
        .exceptionallyCompose(failed -> CompletableFuture.failedFuture(toEtcdError(cause(failed))));
  }

  /**
   * Gives each attempt the remaining time. One timer for the whole call could fire between two
   * attempts, and the second would then overwrite what the client has written since.
   */
  private static <T> CompletableFuture<T> withRetries(
      Ticker ticker, Supplier<CompletableFuture<T>> call, long deadline) {
    long remainingNanos = deadline - ticker.nanos();
    if (remainingNanos <= 0) {
      return CompletableFuture.failedFuture(new TimeoutException());
    }
    return call.get()
        .copy()
        .orTimeout(remainingNanos, NANOSECONDS)
        .exceptionallyCompose(failed ->
            isRetryable(cause(failed))
                ? CompletableFuture.runAsync(() -> {}, RETRY_DELAY)
                    .thenCompose(later -> withRetries(ticker, call, deadline))
                : CompletableFuture.failedFuture(failed));
  }

  private static Throwable cause(Throwable failed) {
    Throwable cause = failed.getCause();
    return failed instanceof CompletionException && cause != null ? cause : failed;
  }

  private static boolean isRetryable(Throwable why) {
    return why instanceof RaftException.Superseded
        || (why instanceof RaftException.Refused refused
            && switch (refused.why()) {
              case NOT_LEADER, TRANSFERRING, NOT_READY -> true;
              default -> false;
            });
  }

  private static Throwable toEtcdError(Throwable why) {
    return switch (why) {
      case RaftException.Refused refused -> toEtcdError(refused.why()).refused();
      case RaftException.Stopped stopped -> EtcdError.STOPPED.refused();
      case RaftException.Unknown unknown -> EtcdError.TIMEOUT.refused();
      case TimeoutException late -> EtcdError.TIMEOUT.refused();
      default -> why;
    };
  }

  private static EtcdError toEtcdError(Refusal why) {
    return switch (why) {
      case TOO_LARGE -> EtcdError.REQUEST_TOO_LARGE;
      case NO_ROOM -> EtcdError.NO_SPACE;
      case TOO_MUCH_UNCOMMITTED, TOO_MUCH_UNAPPLIED, TOO_MANY_READS -> EtcdError.TOO_MANY_REQUESTS;
      case STORAGE_FAILED -> EtcdError.STOPPED;
      default -> EtcdError.TIMEOUT;
    };
  }
}
