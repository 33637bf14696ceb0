package io.quorate.etcdsim;

import static java.util.Objects.requireNonNull;

import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.etcd.internal.server.Restoration;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.core.Message;
import io.quorate.raft.core.StartMessage;
import io.quorate.raft.internal.replica.Lanes;
import io.quorate.raft.internal.replica.Proposal;
import io.quorate.raft.internal.replica.ReadTask;
import io.quorate.raft.internal.replica.Replica;
import io.quorate.raft.internal.replica.SnapshotVault;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.transport.SnapshotSink;
import io.quorate.raftsim.disk.DiskHabits;
import io.quorate.raftsim.internal.disk.WalDisk;
import io.quorate.raftsim.internal.net.Endpoint;
import io.quorate.raftsim.internal.net.SimNetwork;
import io.quorate.raftsim.internal.net.SimTransport;
import io.quorate.raftsim.internal.world.World;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link RestoreScenario}: a real replica and etcd's state on a simulated disk. Like
 * the gRPC transport, it exchanges messages only with nodes of its lineage, which identifies the
 * backup that a cluster was restored from.
 */
final class RestorableNode implements Endpoint {
  static final Duration ELECTION_TIMEOUT = Duration.ofMillis(50);
  private static final long TICK_NANOS = 5_000_000;
  private static final long TASK_NANOS = 20_000;

  /** The node between a start and a stop. */
  private record Running(Replica replica, EtcdMachine machine, SnapshotVault vault) {}

  private final World world;
  private final SimNetwork network;
  private final long id;
  private final Membership voters;
  private final LongFunction<RestorableNode> peers;
  private final WalDisk disk;
  private String lineage = "";
  private @Nullable Running running;
  private long starts;

  RestorableNode(
      World world,
      SimNetwork network,
      long id,
      Membership voters,
      LongFunction<RestorableNode> peers) {
    this.world = world;
    this.network = network;
    this.id = id;
    this.voters = voters;
    this.peers = peers;
    disk = new WalDisk(world, id, SnapshotMark.beginning(voters), DiskHabits.calm(), () -> false);
    network.join(id, this);
    tick();
  }

  /** Starts the node, unless it is running. */
  void start() {
    if (running != null) {
      return;
    }
    starts++;
    WalDisk.Opened opened;
    try {
      opened = disk.open();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    EtcdMachine machine = new EtcdMachine(world::nowNanos, ELECTION_TIMEOUT.toNanos());
    CoreConfig core =
        CoreConfig.builder(id)
            .electionTimeout(ELECTION_TIMEOUT)
            .heartbeatInterval(ELECTION_TIMEOUT.dividedBy(5))
            .build();
    Executor eventLoop = eventLoop();
    Replica replica =
        new Replica(
            ReplicaConfig.of(core, 0),
            opened.restored(),
            opened.store(),
            opened.vault(),
            machine,
            new SimTransport(network, id, this::isAccepted, this::isAccepted),
            new Lanes(eventLoop, eventLoop, eventLoop),
            world::nowNanos,
            world.stream("elections " + id + " " + starts),
            role -> {},
            why -> {}); // The scenario detects a stopped node by its missing responses.
    running = new Running(replica, machine, opened.vault());
  }

  private boolean isAccepted(long to, Object message) {
    return peers.apply(to).lineage.equals(lineage);
  }

  /** Runs tasks in order until the node stops, each as one turn of the replica. */
  private Executor eventLoop() {
    long incarnation = starts;
    return task ->
        world.after(
            TASK_NANOS,
            () -> {
              Running now = running;
              if (now != null && starts == incarnation) {
                task.run();
                now.replica.endTurn();
              }
            });
  }

  private void onReplica(Consumer<Replica> task) {
    eventLoop().execute(() -> task.accept(requireNonNull(running).replica));
  }

  private void tick() {
    onReplica(Replica::tick);
    world.after(TICK_NANOS, this::tick);
  }

  void stop() {
    running = null;
    disk.crash();
  }

  /** Stops the node and replaces its disk, as {@code quorate etcd restore} does. */
  void restore(byte[] backup) throws IOException {
    stop();
    disk.wipe();
    Restoration restoration = new Restoration(new ByteArrayInputStream(backup), voters);
    lineage = restoration.lineage();
    WalDisk.Opened opened = disk.open();
    restoration.writeTo(opened.store(), opened.vault());
    // Long enough for the writes, and for all messages in flight.
    world.runUntil(world.nowNanos() + ELECTION_TIMEOUT.toNanos());
    disk.crash();
  }

  CompletableFuture<byte[]> propose(byte[] command) {
    Proposal proposal = new Proposal(ByteBuffer.wrap(command), new CompletableFuture<>());
    onReplica(replica -> replica.propose(List.of(proposal)));
    return proposal.result();
  }

  /** Reads linearizably; never completes on a node that has no leader. */
  <T> CompletableFuture<T> read(Function<EtcdMachine, T> lookup) {
    ReadTask<T> task =
        new ReadTask<>(
            () -> lookup.apply(requireNonNull(running).machine), new CompletableFuture<>());
    onReplica(replica -> replica.read(task));
    return task.result();
  }

  @Override
  public void deliver(long from, Message message) {
    onReplica(replica -> replica.receive(from, message));
  }

  @Override
  public void deliver(long from, StartMessage message) {
    onReplica(replica -> replica.receive(from, message));
  }

  @Override
  public void unreachable(long node) {
    onReplica(replica -> replica.unreachable(node));
  }

  @Override
  public @Nullable SnapshotSink snapshot(Message.InstallSnapshot install) {
    return running == null ? null : running.vault.incoming(install);
  }

  @Override
  public long starts() {
    return running == null ? -1 : starts;
  }
}
