package io.quorate.raft.internal.replica;

import static java.util.Objects.requireNonNull;

import io.quorate.core.time.Ticker;
import io.quorate.raft.NodeHealth;
import io.quorate.raft.RaftException;
import io.quorate.raft.StateMachine;
import io.quorate.raft.StateMismatchException;
import io.quorate.raft.core.Effects;
import io.quorate.raft.core.Input;
import io.quorate.raft.core.Message;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.core.Restored;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import io.quorate.raft.core.StartMessage;
import io.quorate.raft.core.Status;
import io.quorate.raft.internal.DurableStore;
import io.quorate.raft.internal.IdentityStamp;
import io.quorate.raft.internal.trace.TraceSink;
import io.quorate.raft.internal.trace.Tracer;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One node of one group: connects the consensus core with the log, the snapshots, the transport and
 * the state machine. It has no thread of its own; its owner calls it in turns.
 *
 * <pre>{@code
 * replica.receive(from, message);      // any number of inputs
 * replica.propose(proposals);
 * replica.tick();                      // every few milliseconds
 * replica.endTurn();                   // sends the messages and starts the fsync of this turn
 * }</pre>
 *
 * <p><b>Threads.</b> All methods must be called on {@link Lanes#loop}. Results are completed on
 * {@link Lanes#apply}, refusals on the loop.
 *
 * <p><b>Errors.</b> A violated invariant, a failed disk or an exception from the state machine
 * stops the replica permanently: all pending calls fail, and it has no further effects.
 */
public final class Replica {
  /** The most messages that wait for a write of the identity; further ones count as lost. */
  private static final int DEFERRED_MESSAGES_MAX = 256;

  private final ReplicaConfig config;
  private final ReplicaStore store;
  private final SnapshotVault vault;
  private final Ticker ticker;
  private final Consumer<RoleChange> roles;
  private final RaftCore core;
  private final ReplicaEffects effects;
  private final Applier applier;
  private final Pending pending = new Pending();
  private final ReadQueue reads;
  private final Admission admission;
  private final RemovalWatch removal;
  private final Snapshots snapshots;
  private final Operations operations = new Operations();

  private final EntryFeed feed;
  private final GroupIdentity identity;
  private final Deferred messages = new Deferred(DEFERRED_MESSAGES_MAX);
  private final Requests requests;
  private final Uploads uploads;
  private final MachineWatch watch;
  private final List<LongConsumer> readyListeners = new ArrayList<>();

  /**
   * The last term in which this node has led, and passed all earlier entries to the state machine.
   */
  private long readyTerm;

  /** The last write the core knows to be durable. */
  private long persisted;

  private boolean turnWrote;
  private boolean wasRemoved;
  private @Nullable Throwable stopped;

  /** The last role change that was reported. */
  private @Nullable RoleChange role;

  private @Nullable Tracer tracer;
  private final Consumer<Throwable> onStop;

  /**
   * Creates and starts a replica.
   *
   * @param restored the state that was read from {@code store}
   * @param roles receives each role change, on the loop executor
   * @param onStop called once when the replica stops, on the loop executor
   */
  public Replica(
      ReplicaConfig config,
      Restored restored,
      ReplicaStore store,
      SnapshotVault vault,
      StateMachine machine,
      Transport transport,
      Lanes lanes,
      Ticker ticker,
      RandomGenerator random,
      Consumer<RoleChange> roles,
      Consumer<Throwable> onStop) {
    this.config = requireNonNull(config, "config");
    this.store = requireNonNull(store, "store");
    this.vault = requireNonNull(vault, "vault");
    requireNonNull(lanes, "lanes");
    this.ticker = requireNonNull(ticker, "ticker");
    this.roles = requireNonNull(roles, "roles");
    this.onStop = requireNonNull(onStop, "onStop");
    core = new RaftCore(config.core(), restored, random, ticker.nanos());
    UnverifiedLog log = new UnverifiedLog(this, core, restored, vault.identity());
    uploads = new Uploads(this, config.group(), core, vault, transport, lanes);
    effects = new ReplicaEffects(this, config.group(), core, store, uploads, transport, lanes);
    applier =
        new Applier(
            DurableStore.open(machine, config.group(), restored, vault),
            lanes,
            config.applyBytesMax(),
            this::pump,
            this::stop);
    snapshots = new Snapshots(this, core, applier, store, vault, config, ticker);
    admission = new Admission(config, core, store, vault);
    reads = new ReadQueue(config.core().readsMax(), applier::queuedReads);
    removal = new RemovalWatch(core, config.core().electionTimeout(), ticker.nanos());
    feed = new EntryFeed(this, core, effects, applier, config.applyBytesMax());
    identity = new GroupIdentity(this, config, core, vault, log, lanes, ticker, random.nextLong());
    requests = new Requests(this, admission, feed, pending, operations);
    watch = new MachineWatch(config, core, applier, lanes.apply(), ticker.nanos());
    SnapshotMark covered = restored.snapshot();
    DurableStore durable = applier.durable();
    feed.skipTo(covered.index());
    if (durable != null && durable.openedIndex() >= covered.index()) {
      feed.resume(durable);
    } else if (covered.index() > 0) {
      restoreFrom(covered);
    }
    store.listen(() -> lanes.loop().execute(this::storeChanged));
    identity.start();
  }

  /** Continues with everything that has waited for the new stamp to become durable. */
  void identityChanged() {
    DurableStore durable = applier.durable();
    try {
      if (durable != null) {
        durable.bindTo(identity.stamp());
      }
    } catch (StateMismatchException e) {
      stop(e);
    }
    messages.retry();
    guarded(() -> {
      applyTo(core.status().applyIndex());
      runReads();
    });
    requests.resume();
  }

  boolean isEstablished() {
    return identity.isEstablished();
  }

  boolean isDurable(long write) {
    return persisted >= write;
  }

  private void storeChanged() {
    if (store.hasFailed()) {
      storageFailed();
    } else if (store.persistedUpTo() > persisted) {
      persisted = store.persistedUpTo();
      step(new Input.Persisted(persisted));
    }
  }

  /**
   * Handles a message from another node, discarding commands for which the disk has no space and
   * snapshots that are not stored locally.
   */
  public void receive(long from, Message message) {
    receive(from, message, IdentityStamp.ABSENT);
  }

  /** Handles a message, unless its {@link IdentityStamp} belongs to another group. */
  public void receive(long from, Message message, long stamp) {
    if (stopped != null || !identity.admits(from, stamp, message)) {
      return;
    }
    if (identity.isWriting() && !GroupIdentity.isHeartbeat(message)) {
      messages.add(1, () -> receive(from, message, stamp));
      return;
    }
    removal.received(message, ticker.nanos());
    Message admitted = admission.of(message);
    if (admitted != null) {
      step(new Input.Receive(from, admitted));
    }
  }

  /** Reports that messages to a node were lost. */
  public void unreachable(long node) {
    step(new Input.Unreachable(node));
  }

  /** Fires the timers that are due. Call it every few milliseconds. */
  public void tick() {
    boolean hasRoom = store.hasRoom();
    core.room(hasRoom);
    guarded(() -> feed.confirm(identity.stamp(), ticker.nanos()));
    if (stopped == null) {
      watch.tick(
          ticker.nanos(), feed.wantedIndex(), feed.backlogBytes() > 4 * config.applyBytesMax());
      identity.tick();
      snapshots.applied(0);
      uploads.expire(hasRoom);
    }
    if (core.isLeader() || identity.mayCampaign()) {
      step(new Input.Tick());
    }
    operations.tick(ticker.nanos());
    if (removal.isProbeDue(ticker.nanos())) {
      step(Input.Read.PROBE);
    }
    if (removal.isRemoved() && !wasRemoved) {
      RaftException unknown =
          new RaftException.Unknown("this node was removed from its group", null);
      pending.failAll(proposal -> unknown);
      operations.failAll(unknown);
      reads.failAll(RaftException.Refused.removed());
    }
    wasRemoved = removal.isRemoved();
  }

  /** Handles a message of the start handshake. */
  public void receive(long from, StartMessage message) {
    receive(from, message, IdentityStamp.ABSENT);
  }

  /** Handles a message of the start handshake with its sender's stamp. */
  public void receive(long from, StartMessage message, long stamp) {
    if (identity.isWriting()) {
      messages.add(1, () -> receive(from, message, stamp));
    } else if (identity.admits(from, stamp, message)) {
      guarded(() -> core.receive(from, message, ticker.nanos(), effects));
    }
  }

  /**
   * Returns whether a snapshot from the given node may be stored. May be called from any thread.
   */
  public boolean acceptsSnapshotFrom(long node) {
    return identity.acceptsSnapshotFrom(node);
  }

  /** Returns the stamp of this node's messages. May be called from any thread. */
  public long stamp() {
    return identity.stamp();
  }

  /** Starts an election immediately. */
  public void campaign() {
    if (identity.mayCampaign()) {
      step(new Input.Campaign());
    }
  }

  /** Proposes commands, in as few batches as the message size limit allows. */
  public void propose(List<Proposal> proposals) {
    requests.propose(proposals);
  }

  /**
   * Changes the membership. The result completes once the new configuration is committed and joint
   * consensus has ended.
   */
  public void changeMembership(
      List<MembershipChange> changes, CompletableFuture<Membership> result) {
    requests.changeMembership(changes, result);
  }

  /**
   * Transfers leadership to a voter or, if {@code to} is 0, to the voter with the most complete
   * log.
   */
  public void transfer(long to, CompletableFuture<Void> result) {
    requests.transfer(to, result);
  }

  /** Performs a linearizable read of the state machine. */
  public void read(ReadTask<?> task) {
    if (isInactive()) {
      task.result().completeExceptionally(rejection());
      return;
    }
    reads.gather(task, core.leader());
  }

  /**
   * Reads a state that is at most {@code maxAge} old: locally if this node's state is that recent,
   * otherwise with a linearizable read.
   */
  public void staleRead(Duration maxAge, ReadTask<?> task) {
    if (stopped == null && !reads.isFull() && reads.isFresh(maxAge, ticker.nanos())) {
      applier.read(List.of(task));
    } else {
      read(task);
    }
  }

  /** Ends a turn: sends its messages, and starts an fsync if anything was written. */
  public void endTurn() {
    requests.resume();
    long read = reads.closeBatch(ticker.nanos());
    if (read != 0) {
      step(new Input.Read(read));
    }
    step(new Input.EndOfTurn());
    if (turnWrote && stopped == null) {
      turnWrote = false;
      store.flush();
    }
    pump();
    store.settled(Math.min(feed.handedIndex(), core.settledIndex()));
  }

  /**
   * Requests a snapshot, even if fewer than {@link ReplicaConfig#snapshotBytes} bytes have been
   * applied since the last one.
   */
  public void snapshotNow() {
    snapshots.takeSoon();
  }

  /**
   * Requests compaction of the log up to {@code index}, taking a snapshot first if none covers that
   * entry.
   */
  public void compactSoon(long index) {
    snapshots.compactSoon(index);
  }

  /** Writes a snapshot even if there already is one of the current state. */
  public void rewriteSnapshot() {
    snapshots.provide(() -> {});
  }

  /** Calls the core with the current time and the effects, and stops the replica if that fails. */
  void run(BiConsumer<Long, Effects> step) {
    guarded(() -> step.accept(ticker.nanos(), effects));
  }

  void compact(long index) {
    guarded(() -> core.compact(index, ticker.nanos(), effects));
  }

  /**
   * Writes snapshots on the given executor instead of {@link Lanes#slow}, where they would delay
   * reads of old entries.
   */
  public void writeSnapshotsOn(Executor writer) {
    applier.writeSnapshotsOn(writer);
  }

  /**
   * Prevents any further call to the state machine, including calls that are already queued. May be
   * called from any thread.
   */
  public void abandonStateMachine() {
    applier.abandon();
  }

  /**
   * Returns whether {@link #abandonStateMachine} has been called. May be called from any thread.
   */
  public boolean isAbandoned() {
    return applier.isAbandoned();
  }

  /**
   * Returns how long the oldest pending write has been waiting to become durable, in nanoseconds.
   */
  public long diskWaitNanos() {
    return core.diskWaitNanos();
  }

  /** Starts tracing the core, which slows it down. */
  public void trace(TraceSink sink) {
    tracer = new Tracer(core, sink);
  }

  /** The status of this node. */
  public Status status() {
    return core.status(
        Math.min(feed.handedIndex(), feed.wantedIndex()),
        Math.min(applier.appliedIndex(), feed.wantedIndex()));
  }

  /** Returns the condition of the state machine, and the group's identity. */
  public NodeHealth health() {
    return new NodeHealth(
        IdentityStamp.text(identity.stamp()),
        identity.foreignPeers(),
        watch.isBehind(),
        watch.stall());
  }

  /**
   * Returns the nodes whose group this empty node waits to join; meanwhile it does not campaign.
   */
  public Set<Long> awaitedPeers() {
    return identity.awaitedPeers();
  }

  /** Returns whether this node has noticed that it was removed from its group. */
  public boolean isRemoved() {
    return removal.isRemoved();
  }

  /** Returns {@link NodeHealth#isBehind}. May be called from any thread. */
  public boolean isBehind() {
    return watch.isBehind();
  }

  /**
   * Reports each term in which this node leads, once all earlier entries are queued for the state
   * machine.
   */
  public void onLeaderReady(LongConsumer listener) {
    readyListeners.add(listener);
    if (stopped == null && core.isLeader() && readyTerm == core.term()) {
      listener.accept(readyTerm);
    }
  }

  /** Returns the total size in bytes of the entries in this replica's log. */
  public long logBytes() {
    Status now = status();
    return core.bytes(now.baseIndex() + 1, now.lastIndex());
  }

  /** The last entry that was passed to the state machine. */
  public long handedIndex() {
    return feed.handedIndex();
  }

  /** The reason why the replica stopped; null while it runs. */
  public @Nullable Throwable stopped() {
    return stopped;
  }

  /** Stops the replica and fails all pending calls. Idempotent. */
  public void stop(Throwable why) {
    if (stopped != null) {
      return;
    }
    stopped = why;
    RaftException failure = rejection();
    pending.failAll(proposal -> new RaftException.Unknown("this node stopped: " + why, why));
    reads.failAll(failure);
    operations.failAll(failure);
    requests.resume();
    uploads.close();
    applier.stop();
    // Report the step-down, because the application may hold leases or locks as leader.
    if (role != null && role.role() != Role.FOLLOWER) {
      roleChanged(new RoleChange(Role.FOLLOWER, role.term(), 0));
    }
    onStop.accept(why);
  }

  boolean isInactive() {
    return stopped != null || removal.isRemoved();
  }

  RaftException rejection() {
    return stopped == null
        ? RaftException.Refused.removed()
        : new RaftException.Stopped(String.valueOf(stopped), stopped);
  }

  private void storageFailed() {
    step(new Input.StorageFailed());
    stop(new IllegalStateException("the disk failed; check it and restart the node"));
  }

  void step(Input input) {
    Tracer tracing = tracer;
    guarded(
        tracing == null
            ? () -> core.step(input, ticker.nanos(), effects)
            : () -> tracing.step(input, ticker.nanos(), effects));
  }

  private void guarded(Runnable step) {
    if (stopped != null) {
      return;
    }
    try {
      step.run();
      identity.afterStep();
    } catch (RuntimeException e) {
      // A violated invariant, or a write that was not accepted: core and disk may differ now.
      stop(e);
    }
    operations.stepIsOver();
  }

  // The methods below are called by the effects of a step.

  void provideSnapshot(Runnable ready) {
    snapshots.provide(ready);
  }

  void wrote() {
    turnWrote = true;
  }

  void appended(EntryBatch batch) {
    operations.appended(batch);
  }

  void refused(Refusal why) {
    operations.refused(why);
  }

  void roleChanged(RoleChange change) {
    role = change;
    operations.roleChanged(change, config.core().self());
    roles.accept(change);
  }

  void readReady(long read, long index) {
    reads.confirmed(read, index);
    runReads();
  }

  void readRefused(long read, Refusal why) {
    reads.refused(read, new RaftException.Refused(why, core.leader()));
  }

  /** Applies entries immediately on a leader, where callers wait; otherwise when the turn ends. */
  void applyTo(long index) {
    identity.afterStep();
    // A store of another group must be detected before anything is applied to it.
    if (!isEstablished() || index <= feed.wantedIndex()) {
      return;
    }
    feed.committed(index);
    if (core.isLeader()) {
      pump();
    }
  }

  void restoreFrom(SnapshotMark mark) {
    pending.skip(mark);
    operations.restored(mark, ticker.nanos());
    feed.skipTo(mark.index());
    snapshots.restored(mark);
    core.machine(true, true);
    applier.restore(mark, vault);
    runReads();
  }

  private void runReads() {
    List<ReadTask<?>> due = isEstablished() ? reads.due(feed.handedIndex()) : List.of();
    if (!due.isEmpty()) {
      applier.read(due);
    }
  }

  private void pump() {
    feed.pump();
  }

  /** Passes committed entries to the state machine, with the callers that wait for them. */
  void submitForApply(List<EntryBatch> batches) {
    List<Applier.Work> works = new ArrayList<>(batches.size());
    long bytes = 0;
    for (EntryBatch batch : batches) {
      works.add(new Applier.Work(batch, pending.take(batch)));
      bytes += batch.sizeBytes();
      operations.committed(batch, ticker.nanos());
    }
    applier.apply(works, bytes);
    if (core.isLeader() && readyTerm != core.term() && batches.getLast().term() == core.term()) {
      readyTerm = core.term();
      readyListeners.forEach(listener -> listener.accept(readyTerm));
    }
    runReads();
    snapshots.applied(bytes);
  }
}
