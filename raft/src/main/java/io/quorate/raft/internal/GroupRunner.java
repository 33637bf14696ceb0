package io.quorate.raft.internal;

import static java.util.Objects.requireNonNull;

import io.quorate.core.time.Ticker;
import io.quorate.raft.RaftException;
import io.quorate.raft.core.Message;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.replica.Proposal;
import io.quorate.raft.replica.ReadTask;
import io.quorate.raft.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one group's replica on the server's consensus thread, the loop. Any thread may queue
 * proposals, messages and reads, up to the configured limits; the loop handles all that are queued
 * in one turn.
 */
public final class GroupRunner {
  private static final RoleChange NOT_YET = new RoleChange(Role.FOLLOWER, 0, 0);

  private final EventLoop loop;
  private final Ticker ticker;
  private final long inboxBytesMax;
  private final long proposalBytesMax;
  private final Executor machine;
  private final Queue<Proposal> proposals = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();
  private final AtomicLong proposalBytes = new AtomicLong();
  private final AtomicBoolean proposalsAsked = new AtomicBoolean();
  private final AtomicLong inboxBytes = new AtomicLong();
  private volatile RoleChange role = NOT_YET;

  /** Used by the loop only. */
  private final List<Consumer<RoleChange>> listeners = new ArrayList<>();

  /** Used by the loop only. */
  private final ProposalBatcher gathering = new ProposalBatcher();

  /** When the last message of each node came; used by the loop only. */
  private final Map<Long, long[]> heardNanos = new HashMap<>();

  private long tickNanos;

  /** Whether proposals wait for a batch to end; used by the loop only. */
  private boolean gathers;

  /** Whether the replica had any input in this turn; used by the loop only. */
  private boolean stirred;

  private volatile @Nullable Replica replica;

  /**
   * Creates a runner; its replica is set by {@link #start}.
   *
   * @param machine the state machine's thread
   */
  public GroupRunner(
      EventLoop loop, Ticker ticker, long inboxBytesMax, long proposalBytesMax, Executor machine) {
    this.ticker = requireNonNull(ticker, "ticker");
    this.loop = requireNonNull(loop, "loop");
    this.inboxBytesMax = inboxBytesMax;
    this.proposalBytesMax = proposalBytesMax;
    this.machine = requireNonNull(machine, "machine");
  }

  /** An executor on the loop; each task counts as an input of the replica. */
  public Executor lane() {
    return task ->
        loop.execute(
            () -> {
              stirred = true;
              task.run();
            });
  }

  /** The state machine's thread. */
  public Executor machine() {
    return machine;
  }

  /**
   * Returns the executor for the results of forwarded proposals. A continuation must not block the
   * network's thread, and a result need not wait for a state machine that is behind.
   */
  public Executor results() {
    return task -> {
      if (replica().isBehind()) {
        Thread.startVirtualThread(task);
      } else {
        results.add(task);
        machine.execute(() -> drainResults(Runnable::run));
      }
    };
  }

  private void drainResults(Executor to) {
    for (Runnable next = results.poll(); next != null; next = results.poll()) {
      to.execute(next);
    }
  }

  /** Sets the replica; on the loop. */
  public void start(Replica itsReplica) {
    replica = itsReplica;
    tickNanos = ticker.nanos();
    stirred = true;
  }

  /** How many bytes of proposals are queued; any thread. */
  public long proposalBytes() {
    return proposalBytes.get();
  }

  /** How many bytes of messages are queued; any thread. */
  public long inboxBytes() {
    return inboxBytes.get();
  }

  /** The node's role; any thread. */
  public RoleChange role() {
    return role;
  }

  /** Called by the replica when the role has changed; on the loop. */
  public void roleChanged(RoleChange change) {
    role = change;
    listeners.forEach(listener -> listener.accept(change));
  }

  /** Passes the present role and each later one to a listener, on the loop; any thread. */
  public void listen(Consumer<RoleChange> listener) {
    run(
        any -> {
          listeners.add(listener);
          listener.accept(role);
        });
  }

  /** Proposes a command; any thread. */
  public CompletableFuture<byte[]> propose(Proposal proposal) {
    int bytes = proposal.command().remaining() + EntryBatch.OVERHEAD_BYTES;
    if (proposalBytes.get() > 0 && proposalBytes.get() + bytes > proposalBytesMax) {
      proposal
          .result()
          .completeExceptionally(
              new RaftException.Refused(Refusal.TOO_MUCH_UNCOMMITTED, role.leader()));
      return proposal.result();
    }
    proposalBytes.addAndGet(bytes);
    proposals.add(proposal);
    if (proposalsAsked.compareAndSet(false, true)) {
      lane().execute(this::proposeAll);
    }
    return proposal.result();
  }

  private void proposeAll() {
    proposalsAsked.set(false);
    gathers = gathering.holds(proposalBytes.get(), ticker.nanos());
    if (!gathers) {
      proposeQueued();
    }
  }

  private void proposeQueued() {
    List<Proposal> all = new ArrayList<>();
    long bytes = 0;
    for (Proposal each = proposals.poll(); each != null; each = proposals.poll()) {
      bytes += each.command().remaining() + EntryBatch.OVERHEAD_BYTES;
      all.add(each);
    }
    if (!all.isEmpty()) {
      proposalBytes.addAndGet(-bytes);
      replica().propose(all);
      long batch = gathering.begun(all.size(), bytes, ticker.nanos());
      if (batch != 0) {
        var unused =
            all.getLast()
                .result()
                .whenComplete((result, failed) -> lane().execute(() -> batchEnded(batch)));
      }
    }
  }

  private void batchEnded(long batch) {
    gathering.ended(batch, ticker.nanos());
    proposeAll();
  }

  /** Queues a message, if there is room for it; any thread. */
  public boolean receive(long from, Message message, long stamp) {
    long bytes = bytes(message);
    if (inboxBytes.get() > 0 && inboxBytes.get() + bytes > inboxBytesMax) {
      return false;
    }
    inboxBytes.addAndGet(bytes);
    lane()
        .execute(
            () -> {
              inboxBytes.addAndGet(-bytes);
              heardNanos.computeIfAbsent(from, first -> new long[1])[0] = tickNanos;
              replica().receive(from, message, stamp);
            });
    return true;
  }

  private static long bytes(Message message) {
    long bytes = 64;
    if (message instanceof Message.Append append) {
      for (EntryBatch batch : append.batches()) {
        bytes += batch.sizeBytes();
      }
    }
    return bytes;
  }

  /** Queues a read; any thread. */
  public void read(ReadTask<?> task) {
    run(r -> r.read(task));
  }

  /** Runs a task with the replica, on the loop; any thread. */
  public void run(Consumer<Replica> task) {
    lane().execute(() -> task.accept(replica()));
  }

  /** For how long each node has sent nothing that has sent anything; on the loop. */
  public Map<Long, Duration> silences() {
    Map<Long, Duration> silences = new HashMap<>();
    heardNanos.forEach((node, at) -> silences.put(node, Duration.ofNanos(tickNanos - at[0])));
    return silences;
  }

  /** A tick; on the loop. */
  public void tick() {
    if (replica != null) {
      stirred = true;
      tickNanos = ticker.nanos();
      replica.tick();
      if (replica.isBehind()) {
        drainResults(Thread::startVirtualThread);
      }
    }
  }

  /** The end of a turn; on the loop. */
  public void endTurn() {
    if (gathers) {
      proposeAll();
    }
    if (stirred && replica != null) {
      stirred = false;
      replica.endTurn();
    }
  }

  private Replica replica() {
    return requireNonNull(replica, "replica");
  }

  /** Returns the stamp of this node's messages; any thread. */
  public long stamp() {
    return replica().stamp();
  }
}
