package io.quorate.raft;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.core.Refusal;
import io.quorate.raft.core.RoleChange;
import io.quorate.raft.core.Status;
import io.quorate.raft.internal.Answers;
import io.quorate.raft.internal.GroupRunner;
import io.quorate.raft.internal.telemetry.GroupTelemetry;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.replica.Proposal;
import io.quorate.raft.replica.ReadTask;
import io.quorate.raft.replica.Replica;
import io.quorate.raft.trace.TraceSink;
import io.quorate.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's node in one Raft group. Proposes commands, reads the state machine, changes the
 * membership and transfers leadership. Made by {@link RaftServer#join}.
 *
 * <p><b>Results.</b> A proposal succeeds once a quorum has fsynced it and this node, or the leader
 * it was forwarded to, has applied it. {@link RaftException.Refused} and {@link
 * RaftException.Superseded} mean that it was not applied and never will be; {@link
 * RaftException.Unknown} means that it may have been. These methods have no time-out of their own:
 * a caller that stops waiting must treat the outcome as unknown.
 *
 * <p><b>Threads.</b> All methods may be called by any thread, platform or virtual, and none blocks.
 * Futures complete on the state machine's thread: run slow or blocking continuations on an executor
 * of your own.
 */
public final class RaftNode {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

  private final int group;
  private final long self;
  private final boolean forwarding;
  private final GroupRunner runner;
  private final Transport transport;

  /** Null if telemetry is off. */
  private final @Nullable GroupTelemetry telemetry;

  RaftNode(
      int group,
      long self,
      boolean forwarding,
      GroupRunner runner,
      Transport transport,
      @Nullable GroupTelemetry telemetry) {
    this.group = group;
    this.self = self;
    this.forwarding = forwarding;
    this.runner = runner;
    this.transport = transport;
    this.telemetry = telemetry;
  }

  /** The group's id. */
  public int group() {
    return group;
  }

  /** This node's id. */
  public long self() {
    return self;
  }

  /** This node's role, its term and the leader of that term, as far as it knows. */
  public RoleChange role() {
    return runner.role();
  }

  /**
   * Passes the present role to a listener, and then each change, in order: of the role, the term or
   * the leader. Called on the state machine's thread, between two commands, so the listener may use
   * the state; it must be quick. A new leader may not have applied all earlier commands yet: those
   * of its own term follow them.
   *
   * @param listener an exception from it is logged, and changes nothing
   */
  public void onRoleChange(Consumer<RoleChange> listener) {
    requireNonNull(listener, "listener");
    runner.listen(change -> runner.machine().execute(() -> tell(listener, change)));
  }

  private void tell(Consumer<RoleChange> listener, RoleChange change) {
    try {
      listener.accept(change);
    } catch (RuntimeException e) {
      LOG.error("raft.listener.failed node={} group={} change={}", self, group, change, e);
    }
  }

  /**
   * Proposes a command: replicates it to the group and applies it once it is committed.
   *
   * @param command must not be changed afterwards
   * @return the result of {@link StateMachine#apply}, from this node, or from the leader if the
   *     proposal was forwarded
   */
  public CompletableFuture<byte[]> propose(byte[] command) {
    return telemetry == null ? submit(command) : telemetry.propose(() -> submit(command));
  }

  private CompletableFuture<byte[]> submit(byte[] command) {
    ByteBuffer bytes = ByteBuffer.wrap(command);
    CompletableFuture<byte[]> here = runner.propose(new Proposal(bytes, new CompletableFuture<>()));
    if (!forwarding) {
      return here;
    }
    Function<Throwable, CompletableFuture<byte[]>> forward = why -> forward(bytes, why);
    return here.exceptionallyCompose(telemetry == null ? forward : telemetry.within(forward));
  }

  /**
   * Forwards only a proposal that this node has refused because another node leads, so a command is
   * never proposed twice.
   */
  private CompletableFuture<byte[]> forward(ByteBuffer command, Throwable why) {
    Throwable cause = Forwarded.cause(why);
    if (cause instanceof RaftException.Refused refused
        && refused.why() == Refusal.NOT_LEADER
        && refused.leader() != 0
        && refused.leader() != self) {
      Supplier<CompletableFuture<byte[]>> call =
          () ->
              transport
                  .call(group, refused.leader(), command.slice())
                  .handle(
                      (answer, failure) -> {
                        if (failure == null) {
                          return Answers.result(answer);
                        }
                        throw Forwarded.outcome(refused, failure);
                      });
      return telemetry == null ? call.get() : telemetry.forward(refused.leader(), call);
    }
    return CompletableFuture.failedFuture(cause);
  }

  /** Handles a proposal that another node has forwarded; it is not forwarded again. */
  CompletableFuture<ByteBuffer> answer(ByteBuffer command) {
    CompletableFuture<byte[]> here =
        runner.propose(new Proposal(command, new CompletableFuture<>()));
    return (telemetry == null ? here : telemetry.forwarded(here))
        .handle(
            (result, why) ->
                why == null ? Answers.applied(result) : Answers.failed(Forwarded.cause(why)));
  }

  /**
   * Reads from the state machine, linearizably: the lookup sees every command that was committed
   * before this call, on any node.
   *
   * @param lookup runs on the state machine's thread; must be quick and must not change the state
   */
  public <T> CompletableFuture<T> read(Supplier<T> lookup) {
    CompletableFuture<T> result = new CompletableFuture<>();
    CompletableFuture<T> told = telemetry == null ? result : telemetry.read(result);
    runner.read(new ReadTask<>(requireNonNull(lookup, "lookup"), result));
    return told;
  }

  /**
   * Reads a state that may be stale by at most {@code maxAge}: the lookup sees every command that
   * was committed {@code maxAge} before this call. Answered locally and at once if this node's
   * state is known to be that recent, otherwise like {@link #read}, which also refreshes it.
   *
   * @param maxAge 0 or more; measured on this node's monotonic clock
   */
  public <T> CompletableFuture<T> staleRead(Duration maxAge, Supplier<T> lookup) {
    requireNonNull(lookup, "lookup");
    if (maxAge.isNegative()) {
      throw new IllegalArgumentException("maxAge: " + maxAge + " (expected: >= 0)");
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    CompletableFuture<T> told = telemetry == null ? result : telemetry.read(result);
    runner.run(replica -> replica.staleRead(maxAge, new ReadTask<>(lookup, result)));
    return told;
  }

  /**
   * Changes the membership of the group. All changes take effect together.
   *
   * @return the new membership, once it is committed and no transition is under way any more
   */
  public CompletableFuture<Membership> changeMembership(List<MembershipChange> changes) {
    List<MembershipChange> wanted = List.copyOf(changes);
    CompletableFuture<Membership> result = new CompletableFuture<>();
    runner.run(replica -> replica.changeMembership(wanted, result));
    return result;
  }

  /**
   * Transfers leadership to another voter.
   *
   * @param to the next leader; 0 for the voter with the most complete log
   * @return completes once this node knows the new leader
   */
  public CompletableFuture<Void> transferLeadership(long to) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    runner.run(replica -> replica.transfer(to, result));
    return result;
  }

  /**
   * Starts an election now, instead of when the election timeout has passed without a leader. For
   * the first node of a new group; does nothing on a leader.
   */
  public void campaign() {
    runner.run(Replica::campaign);
  }

  /**
   * Runs a task on the state machine's thread, between two commands: for what a state machine does
   * besides applying commands, such as its timers. Must be quick. An exception is logged.
   */
  public void execute(Runnable task) {
    requireNonNull(task, "task");
    runner.machine().execute(task);
  }

  /** Takes a snapshot soon, even if the configured amount of log has not been reached. */
  public void snapshot() {
    runner.run(Replica::snapshotNow);
  }

  /**
   * Traces, from now on, every step of this node's consensus core, with the event names of etcd's
   * raft library. Slow: for diagnosis.
   *
   * @param sink called on the consensus thread
   */
  public void trace(TraceSink sink) {
    requireNonNull(sink, "sink");
    runner.run(replica -> replica.trace(sink));
  }

  /** A detailed status of this node: its term, its log indexes, its followers. */
  public CompletableFuture<Status> status() {
    CompletableFuture<Status> result = new CompletableFuture<>();
    runner.run(replica -> result.complete(replica.status()));
    return result;
  }

  /** The status, and what may be wrong with this node. */
  public CompletableFuture<Diagnostics> diagnostics() {
    CompletableFuture<Diagnostics> result = new CompletableFuture<>();
    runner.run(
        replica ->
            result.complete(
                new Diagnostics(
                    replica.status(),
                    replica.stopped(),
                    Duration.ofNanos(replica.diskWaitNanos()),
                    runner.silences())));
    return result;
  }
}
