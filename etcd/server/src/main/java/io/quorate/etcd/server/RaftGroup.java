package io.quorate.etcd.server;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.quorate.core.internal.Internal;
import io.quorate.core.time.Ticker;
import io.quorate.etcd.machine.EtcdError;
import io.quorate.etcd.machine.Group;
import io.quorate.etcd.machine.LocalResults;
import io.quorate.raft.RaftException;
import io.quorate.raft.RaftNode;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.core.RoleChange;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The group of a Raft node. Like etcd it waits for a leader for some seconds before it gives up,
 * and repeats only what certainly had no effect.
 *
 * @hidden
 */
@Internal
public final class RaftGroup implements ServerGroup {
  private static final Executor SOON = CompletableFuture.delayedExecutor(10, MILLISECONDS);

  private final RaftNode node;
  private final Ticker ticker;
  private final Duration patience;
  private final Function<byte[], CompletableFuture<byte[]>> proposer;

  /**
   * The group.
   *
   * @param patience how long a call may take
   */
  public RaftGroup(RaftNode node, Ticker ticker, Duration patience) {
    this(node, ticker, patience, node::propose);
  }

  private RaftGroup(
      RaftNode node,
      Ticker ticker,
      Duration patience,
      Function<byte[], CompletableFuture<byte[]>> proposer) {
    this.proposer = proposer;
    this.node = node;
    this.ticker = ticker;
    this.patience = patience;
  }

  /** Returns a group whose proposals complete when this node has applied them. */
  static RaftGroup applyingLocally(
      RaftNode node, Ticker ticker, Duration patience, LocalResults results) {
    Group direct = new Direct(node);
    return new RaftGroup(node, ticker, patience, command -> results.propose(direct, command));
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
    return limited(() -> proposer.apply(command));
  }

  @Override
  public <T> CompletableFuture<T> read(Supplier<T> lookup) {
    return limited(() -> node.read(lookup));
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
        .orTimeout(patience.toMillis(), MILLISECONDS)
        .exceptionallyCompose(failed -> CompletableFuture.failedFuture(answer(cause(failed))));
  }

  private <T> CompletableFuture<T> limited(Supplier<CompletableFuture<T>> call) {
    return repeated(call, ticker.nanos() + patience.toNanos())
        .orTimeout(patience.toMillis(), MILLISECONDS)
        .exceptionallyCompose(failed -> CompletableFuture.failedFuture(answer(cause(failed))));
  }

  private <T> CompletableFuture<T> repeated(Supplier<CompletableFuture<T>> call, long end) {
    return call.get()
        .exceptionallyCompose(
            failed ->
                isPassing(cause(failed)) && ticker.nanos() - end < 0
                    ? CompletableFuture.runAsync(() -> {}, SOON)
                        .thenCompose(later -> repeated(call, end))
                    : CompletableFuture.failedFuture(failed));
  }

  private static Throwable cause(Throwable failed) {
    Throwable cause = failed.getCause();
    return failed instanceof CompletionException && cause != null ? cause : failed;
  }

  private static boolean isPassing(Throwable why) {
    return why instanceof RaftException.Superseded
        || (why instanceof RaftException.Refused refused
            && switch (refused.why()) {
              case NOT_LEADER, TRANSFERRING, NOT_READY -> true;
              default -> false;
            });
  }

  private static Throwable answer(Throwable why) {
    return switch (why) {
      case RaftException.Refused refused -> answer(refused.why()).refused();
      case RaftException.Stopped stopped -> EtcdError.STOPPED.refused();
      case RaftException.Unknown unknown -> EtcdError.TIMEOUT.refused();
      case TimeoutException late -> EtcdError.TIMEOUT.refused();
      default -> why;
    };
  }

  private static EtcdError answer(Refusal why) {
    return switch (why) {
      case TOO_LARGE -> EtcdError.REQUEST_TOO_LARGE;
      case NO_ROOM -> EtcdError.NO_SPACE;
      case TOO_MUCH_UNCOMMITTED, TOO_MUCH_UNAPPLIED, TOO_MANY_READS -> EtcdError.TOO_MANY_REQUESTS;
      case STORAGE_FAILED -> EtcdError.STOPPED;
      default -> EtcdError.TIMEOUT;
    };
  }
}
