package io.quorate.raft;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.core.RoleChange;
import io.quorate.raft.core.Status;
import io.quorate.raft.internal.Answers;
import io.quorate.raft.internal.Diagnostics;
import io.quorate.raft.internal.GroupRunner;
import io.quorate.raft.internal.IdentityStamp;
import io.quorate.raft.internal.replica.Proposal;
import io.quorate.raft.internal.replica.ReadTask;
import io.quorate.raft.internal.replica.Replica;
import io.quorate.raft.internal.telemetry.GroupTelemetry;
import io.quorate.raft.internal.trace.TraceSink;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local node of one Raft group, through which an application proposes commands, reads the state
 * machine, changes the membership and transfers leadership. Obtained from {@link RaftServer#join}.
 *
 * <p>A write proposes a command, and returns the result of the state machine:
 * <!-- excerpt:examples/raft/src/main/java/PriceList.java -->
 *
 * <pre>{@code
 * String set(String command) throws Exception {
 *   return new String(node.propose(command.getBytes(UTF_8)).get(), UTF_8);
 * }
 * }</pre>
 *
 * <p>A read looks at the local state machine once it is up to date:
 * <!-- excerpt:examples/raft/src/main/java/PriceList.java -->
 *
 * <pre>{@code
 * String list() throws Exception {
 *   return node.read(() -> state.prices.toString()).get();
 * }
 * }</pre>
 *
 * <p><b>Choosing a method.</b> Change the state with {@link #propose}. To retry a command without
 * applying it twice, send it through a {@link io.quorate.raft.session.SessionClient}. Use {@link
 * #read} to see every completed write, or {@link #staleRead} to save the round trip when slightly
 * older state is acceptable. Start work that only the leader does from {@link #onLeaderReady}.
 *
 * <p><b>Results.</b> A proposal succeeds once a quorum has fsynced it and this node, or the leader
 * that it was forwarded to, has applied it. {@link RaftException.Refused} and {@link
 * RaftException.Superseded} mean that it was not applied and never will be; {@link
 * RaftException.Unknown} means that it may have been. These methods have no timeout of their own: a
 * caller that stops waiting must treat the outcome as unknown.
 *
 * <p><b>Threads.</b> All methods may be called from any platform or virtual thread, and none of
 * them blocks. Results arrive on the state machine's thread, and failures also on the consensus
 * thread, so run slow or blocking continuations on your own executor. While this node's state
 * machine is {@linkplain NodeHealth#isBehind behind}, the results of forwarded proposals arrive on
 * virtual threads.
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

  /** Returns the id of the group. */
  public int group() {
    return group;
  }

  /** Returns the id of this node. */
  public long self() {
    return self;
  }

  /**
   * Returns this node's current role, its term and the leader of that term. This is a local view
   * and may be out of date.
   */
  public RoleChange role() {
    return runner.role();
  }

  /**
   * Registers a listener that receives the current role and then, in order, every change of role,
   * term or leader. The listener runs on the state machine's thread between commands, so it may
   * access the state, but it must return quickly. A new leader may not have applied all earlier
   * commands yet; see {@link #onLeaderReady}.
   *
   * @param listener the listener; an exception that it throws is logged and otherwise ignored
   */
  public void onRoleChange(Consumer<RoleChange> listener) {
    requireNonNull(listener, "listener");
    runner.listen(change -> runner.execute(() -> notifyListener(listener, change)));
  }

  /**
   * Registers a listener that is called once in each term that this node leads, as soon as it has
   * applied all commands of earlier terms, or immediately if it already has. Start leader-only work
   * here, and stop it on the next {@linkplain #onRoleChange role change}; both events arrive in
   * order on the state machine's thread.
   *
   * @param listener receives the term, which can serve as a fencing token if every restore and
   *     recovery raises it with {@code --term}; must return quickly
   */
  public void onLeaderReady(LongConsumer listener) {
    requireNonNull(listener, "listener");
    runner.run(replica ->
        replica.onLeaderReady(
            term -> runner.execute(() -> notifyListener(listener::accept, term))));
  }

  private <T> void notifyListener(Consumer<T> listener, T change) {
    try {
      listener.accept(change);
    } catch (RuntimeException | Error e) {
      LOG.error("raft.listener.failed node={} group={} change={}", self, group, change, e);
    }
  }

  /**
   * Proposes a command, which is replicated to the group and applied once it is committed. A
   * follower forwards the command to the leader unless {@link ServerConfig#forwarding()} is off.
   *
   * @param command the command; must not be modified after the call
   * @return a future with the result of {@link StateMachine#apply} on this node, or on the leader
   *     if the proposal was forwarded. It fails with a {@link RaftException}, whose type indicates
   *     whether a retry is safe
   */
  public CompletableFuture<byte[]> propose(byte[] command) {
    return telemetry == null ? submit(command) : telemetry.propose(() -> submit(command));
  }

  private CompletableFuture<byte[]> submit(byte[] command) {
    ByteBuffer bytes = ByteBuffer.wrap(command);
    CompletableFuture<byte[]> local =
        runner.propose(new Proposal(bytes, new CompletableFuture<>()));
    if (!forwarding) {
      return local;
    }
    Function<Throwable, CompletableFuture<byte[]>> forward = why -> forward(bytes, why);
    return local.exceptionallyCompose(telemetry == null ? forward : telemetry.within(forward));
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
                  .call(group, refused.leader(), command.slice(), runner.stamp())
                  .handleAsync(
                      (answer, failure) -> {
                        if (failure == null) {
                          return Answers.result(answer);
                        }
                        throw Forwarded.outcome(refused, failure);
                      },
                      runner.results());
      return telemetry == null ? call.get() : telemetry.forward(refused.leader(), call);
    }
    return CompletableFuture.failedFuture(cause);
  }

  /** Handles a proposal that another node has forwarded; it is not forwarded again. */
  CompletableFuture<ByteBuffer> answer(ByteBuffer command, long stamp) {
    if (IdentityStamp.areForeign(runner.stamp(), stamp)) {
      return CompletableFuture.completedFuture(
          Answers.failed(new RaftException.Refused(Refusal.NOT_LEADER, 0)));
    }
    CompletableFuture<byte[]> local =
        runner.propose(new Proposal(command, new CompletableFuture<>()));
    return (telemetry == null ? local : telemetry.forwarded(local))
        .handle((result, why) ->
            why == null ? Answers.applied(result) : Answers.failed(Forwarded.cause(why)));
  }

  /**
   * Performs a linearizable read: the lookup sees every command that was committed before this
   * call, whichever node it was proposed on. Works on any node, and waits while the group has no
   * leader.
   *
   * @param lookup reads the state on the state machine's thread; must return quickly and must not
   *     modify the state
   * @return a future with the result of the lookup. It fails with the lookup's exception or with a
   *     {@link RaftException}
   */
  public <T> CompletableFuture<T> read(Supplier<T> lookup) {
    CompletableFuture<T> result = new CompletableFuture<>();
    CompletableFuture<T> observed = telemetry == null ? result : telemetry.read(result);
    runner.read(new ReadTask<>(requireNonNull(lookup, "lookup"), result));
    return observed;
  }

  /**
   * Performs a read with bounded staleness: the lookup sees every command that was committed at
   * least {@code maxAge} before this call. If this node's state is known to be that recent, the
   * read is served locally without any messages. Otherwise it behaves like {@link #read}, which
   * also refreshes the state.
   *
   * @param maxAge the maximum staleness, measured on this node's monotonic clock
   * @param lookup as for {@link #read}
   * @throws IllegalArgumentException if {@code maxAge} is negative
   */
  public <T> CompletableFuture<T> staleRead(Duration maxAge, Supplier<T> lookup) {
    requireNonNull(lookup, "lookup");
    Require.notNegative("maxAge", maxAge);
    CompletableFuture<T> result = new CompletableFuture<>();
    CompletableFuture<T> observed = telemetry == null ? result : telemetry.read(result);
    runner.run(replica -> replica.staleRead(maxAge, new ReadTask<>(lookup, result)));
    return observed;
  }

  /**
   * Changes the membership of the group; all the changes take effect together. Must be called on
   * the leader: other nodes fail the call with {@link RaftException.Refused}.
   *
   * @return a future with the new membership, completed once it is committed and joint consensus
   *     has ended
   */
  public CompletableFuture<Membership> changeMembership(List<MembershipChange> changes) {
    List<MembershipChange> wanted = List.copyOf(changes);
    CompletableFuture<Membership> result = new CompletableFuture<>();
    runner.run(replica -> replica.changeMembership(wanted, result));
    return result;
  }

  /**
   * Transfers leadership to another voter. Must be called on the leader: other nodes fail the call
   * with {@link RaftException.Refused}.
   *
   * @param to the id of the next leader, or 0 for the voter with the most complete log
   * @return a future that completes once this node has learned of the new leader
   */
  public CompletableFuture<Void> transferLeadership(long to) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    runner.run(replica -> replica.transfer(to, result));
    return result;
  }

  /**
   * Starts an election immediately instead of waiting for the election timeout. Intended for the
   * first node of a new group; has no effect on a leader.
   */
  public void campaign() {
    runner.run(Replica::campaign);
  }

  /**
   * Runs a task on the state machine's thread, between commands. Use it for work other than
   * applying commands, such as the state machine's timers. The task must return quickly; an
   * exception that it throws is logged.
   */
  public void execute(Runnable task) {
    requireNonNull(task, "task");
    runner.execute(task);
  }

  /**
   * Requests a snapshot, even if the configured amount of log has not been applied yet. The
   * snapshot is taken asynchronously.
   */
  public void snapshot() {
    runner.run(Replica::snapshotNow);
  }

  /**
   * Requests a snapshot like {@link #snapshot}, but also replaces an existing one of the same
   * state, for example because its file is damaged.
   */
  public void rewriteSnapshot() {
    runner.run(Replica::rewriteSnapshot);
  }

  /**
   * Starts tracing every step of this node's consensus core, using the event names of etcd's raft
   * library. Tracing is slow and intended for diagnosis only: print the events, whose types are
   * internal.
   *
   * @param sink receives the events on the consensus thread
   */
  public void trace(TraceSink sink) {
    requireNonNull(sink, "sink");
    runner.run(replica -> replica.trace(sink));
  }

  /**
   * Returns the detailed status of this node: its term, its log indexes and, on the leader, the
   * progress of each follower.
   */
  public CompletableFuture<Status> status() {
    CompletableFuture<Status> result = new CompletableFuture<>();
    runner.run(replica -> result.complete(replica.status()));
    return result;
  }

  /**
   * Returns the status together with details for troubleshooting, such as a stalled disk or the
   * reason why the node stopped.
   *
   * @hidden
   */
  public CompletableFuture<Diagnostics> diagnostics() {
    CompletableFuture<Diagnostics> result = new CompletableFuture<>();
    runner.run(replica ->
        result.complete(
            new Diagnostics(
                replica.status(),
                replica.stopped(),
                Duration.ofNanos(replica.diskWaitNanos()),
                runner.silences())));
    return result;
  }

  /** Returns whether the state machine keeps up, and which peers belong to another group. */
  public CompletableFuture<NodeHealth> health() {
    return inspect(Replica::health);
  }

  /**
   * Evaluates a query on the consensus thread.
   *
   * @hidden
   */
  public <T> CompletableFuture<T> inspect(Function<Replica, T> query) {
    CompletableFuture<T> result = new CompletableFuture<>();
    runner.run(replica -> result.complete(query.apply(replica)));
    return result;
  }
}
