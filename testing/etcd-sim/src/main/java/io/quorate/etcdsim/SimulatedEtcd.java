package io.quorate.etcdsim;

import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.etcd.internal.machine.Group;
import io.quorate.etcd.internal.machine.LocalResults;
import io.quorate.raft.RaftException;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.Refusal;
import io.quorate.raftsim.node.SimMember;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs etcd's production state machine on a simulated node, from one start until the next crash.
 */
final class SimulatedEtcd implements StateMachine {
  private static final long TICK_NANOS = 10_000_000;

  /** The longest election timeout of simulated groups. */
  private static final long ELECTION_NANOS = 130_000_000;

  /**
   * The size limit for the result of a forwarded proposal. It is tiny so that runs often exceed it,
   * as a large result would on the real transport.
   */
  private static final int FORWARDED_RESULT_BYTES_MAX = 16;

  private final EtcdMachine machine;
  private final LocalResults results;
  private final Group group;
  private final SimMember member;
  private final EventHistory eventHistory;

  /** The revision of the last snapshot that replaced the state. */
  private long restoredRevision;

  /**
   * Creates the state machine of a node that is starting.
   *
   * @param running the current instance on each node, by id; proposals are forwarded to the leader
   *     there
   * @param origin an ID unique to this instance, with which it tags its own proposals
   */
  SimulatedEtcd(
      SimMember member, EventHistory eventHistory, Map<Long, SimulatedEtcd> running, long origin) {
    this.member = member;
    this.eventHistory = eventHistory;
    machine = new EtcdMachine(member::nowNanos, ELECTION_NANOS);
    results = new LocalResults(machine, origin);
    group = new Forwarding(member, running);
    machine.join(group);
    member.onRoleChange(machine::roleChanged);
    member.every(TICK_NANOS, machine::tick);
    running.put(member.id(), this);
  }

  EtcdMachine machine() {
    return machine;
  }

  long id() {
    return member.id();
  }

  /** Runs a client's request when the server would admit it; never if the node crashes before. */
  void serve(Runnable request) {
    member.execute(() -> machine.whenRecovered(request));
  }

  /** Proposes a client's command as the server does. */
  CompletableFuture<byte[]> propose(byte[] command) {
    return results.propose(group, command);
  }

  /**
   * Returns whether this node reached the revision by applying a log entry, rather than by
   * restoring a snapshot.
   */
  boolean hasApplied(long revision) {
    return revision > restoredRevision;
  }

  @Override
  public byte[] apply(long index, ByteBuffer command) {
    throw new UnsupportedOperationException(
        "the term is required; call apply(index, term, command)");
  }

  @Override
  public byte[] apply(long index, long term, ByteBuffer command) {
    byte[] result = results.apply(index, term, command);
    eventHistory.applied(machine, index, member.timeNanos());
    return result;
  }

  @Override
  public View snapshot() {
    return machine.snapshot();
  }

  @Override
  public void restore(InputStream in) throws IOException {
    machine.restore(in);
    restoredRevision = machine.keys().latest().revision();
  }

  /** Forwards proposals as a {@link io.quorate.raft.RaftNode} does: once, without retries. */
  private record Forwarding(SimMember member, Map<Long, SimulatedEtcd> running) implements Group {
    @Override
    public CompletableFuture<byte[]> propose(byte[] command) {
      return member
          .propose(command)
          .exceptionallyCompose(failed -> {
            SimulatedEtcd leader =
                failed instanceof RaftException.Refused refused
                        && refused.why() == Refusal.NOT_LEADER
                    ? running.get(refused.leader())
                    : null;
            return leader == null
                ? CompletableFuture.failedFuture(failed)
                : leader.member.propose(command).thenApply(Forwarding::sent);
          });
    }

    private static byte[] sent(byte[] result) {
      if (result.length > FORWARDED_RESULT_BYTES_MAX) {
        throw new RaftException.Unknown("the result is too large", null);
      }
      return result;
    }

    @Override
    public <T> CompletableFuture<T> read(Supplier<T> lookup) {
      return member.read(lookup);
    }

    @Override
    public void execute(Runnable task) {
      member.execute(task);
    }
  }
}
