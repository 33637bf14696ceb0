package io.quorate.raftsim;

import io.quorate.raft.RaftException;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.core.Role;
import io.quorate.raftsim.internal.node.SimNode;
import io.quorate.raftsim.internal.world.World;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client that runs one operation at a time. It usually contacts the last known leader,
 * and sometimes a random node.
 */
final class Client implements SimClient {
  private final World world;
  private final int id;
  private final List<SimNode> nodes;
  private final Workload workload;
  private final SplittableRandom random;
  private long timeoutNanos;
  private final long thinkNanos;
  private final Runnable done;
  private boolean stopped;

  /**
   * The sequence number of the current operation. Late responses to earlier operations are ignored.
   */
  private long operation;

  private long leader;

  /** The node of the last operation. */
  private long lastContacted;

  Client(
      World world,
      int id,
      List<SimNode> nodes,
      Workload workload,
      long timeoutNanos,
      long thinkNanos,
      Runnable done) {
    this.world = world;
    this.id = id;
    this.nodes = nodes;
    this.workload = workload;
    this.timeoutNanos = timeoutNanos;
    this.thinkNanos = thinkNanos;
    this.done = done;
    random = world.stream("client " + id);
  }

  void begin() {
    stopped = false;
    think();
  }

  /**
   * Sets the operation timeout. The final liveness check needs a short one, because a node that is
   * not a member never responds to a read.
   */
  void timeout(long nanos) {
    timeoutNanos = nanos;
  }

  void stop() {
    stopped = true;
  }

  private void think() {
    world.after(
        (long) (-Math.log(1 - random.nextDouble()) * thinkNanos),
        () -> {
          if (!stopped) {
            workload.next(this);
          }
        });
  }

  @Override
  public int id() {
    return id;
  }

  @Override
  public SplittableRandom random() {
    return random;
  }

  @Override
  public long nowNanos() {
    return world.nowNanos();
  }

  /**
   * Returns a node that believes it is the leader, or any node if there is none. Of several such
   * nodes {@code oldest} selects the one with the oldest term, whose responses are the likeliest to
   * be stale.
   */
  private SimNode leader(boolean oldest) {
    SimNode found = null;
    for (SimNode node : nodes) {
      if (node.isUp()
          && node.status().role() == Role.LEADER
          && (found == null || oldest == (term(node) < term(found)))) {
        found = node;
      }
    }
    return found == null ? nodes.get(random.nextInt(nodes.size())) : found;
  }

  private static long term(SimNode node) {
    return node.status().hardState().term();
  }

  private SimNode target() {
    if (random.nextInt(8) == 0) {
      return leader(false);
    }
    for (SimNode node : nodes) {
      if (node.id() == leader && random.nextInt(8) != 0) {
        return node;
      }
    }
    return nodes.get(random.nextInt(nodes.size()));
  }

  @Override
  public void propose(byte[] command, Consumer<Outcome> then) {
    SimNode node = target();
    lastContacted = node.id();
    BiConsumer<byte[], Throwable> callback = begin(then);
    if (!node.propose(command, callback)) {
      callback.accept(new byte[0], new RaftException.Refused(Refusal.NOT_LEADER, 0));
    }
  }

  @Override
  public void read(Function<StateMachine, byte[]> lookup, Consumer<Outcome> then) {
    SimNode node =
        switch (random.nextInt(4)) {
          case 0 -> nodes.get(random.nextInt(nodes.size()));
          case 1 -> leader(true);
          default -> target();
        };
    lastContacted = node.id();
    BiConsumer<byte[], Throwable> callback = begin(then);
    if (!node.read(lookup, callback)) {
      callback.accept(new byte[0], new RaftException.Refused(Refusal.NOT_LEADER, 0));
    }
  }

  private BiConsumer<byte[], Throwable> begin(Consumer<Outcome> then) {
    long operationId = ++operation;
    world.after(timeoutNanos, () -> end(operationId, new Outcome.Unknown(), then));
    return (result, failure) -> {
      Outcome outcome = outcome(result, failure);
      world.after(1 + random.nextLong(1_000_000), () -> end(operationId, outcome, then));
    };
  }

  private Outcome outcome(byte[] result, @Nullable Throwable failure) {
    if (failure == null) {
      return new Outcome.Done(result);
    }
    if (failure instanceof RaftException.Refused refused) {
      // A leader that refuses a proposal may be stepping down: ask another node next.
      leader = refused.leader() == lastContacted ? 0 : refused.leader();
      return new Outcome.NotDone();
    }
    return failure instanceof RaftException.Superseded
        ? new Outcome.NotDone()
        : new Outcome.Unknown();
  }

  private void end(long operationId, Outcome outcome, Consumer<Outcome> then) {
    if (operationId != operation) {
      return;
    }
    operation++;
    if (outcome instanceof Outcome.Done) {
      done.run();
    } else if (outcome instanceof Outcome.Unknown) {
      leader = 0;
    }
    world.note("client", id, operationId, outcome instanceof Outcome.Done ? 1 : 0);
    then.accept(outcome);
    think();
  }
}
