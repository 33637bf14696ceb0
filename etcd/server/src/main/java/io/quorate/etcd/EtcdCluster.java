package io.quorate.etcd;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import io.quorate.core.internal.Minimum;
import io.quorate.core.internal.Require;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.LeaseRevokeRequest;
import io.quorate.etcd.internal.HeapShare;
import io.quorate.etcd.internal.machine.Command;
import io.quorate.etcd.internal.machine.LeaseTable;
import io.quorate.etcd.internal.server.EtcdMember;
import io.quorate.etcd.internal.server.ServerGroup;
import io.quorate.etcd.internal.server.Trash;
import io.quorate.raft.transport.local.LocalNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An in-process etcd cluster with fault injection, for tests. Nodes are numbered from 1. They
 * listen on the loopback interface and keep their ports when they are restarted.
 *
 * <pre>{@code
 * try (EtcdCluster cluster = EtcdCluster.start(3)) {
 *   cluster.kill(cluster.leader());
 *   // The other two nodes elect a new leader.
 * }
 * }</pre>
 *
 * <p><b>Threads.</b> Methods block. They may be called from any thread, but not concurrently.
 */
public final class EtcdCluster implements AutoCloseable {
  /** The maximum number of nodes in a cluster. */
  public static final int NODES_MAX = 7;

  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);
  private static final long POLL_NANOS = 1_000_000;
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  private record Link(int one, int other) {}

  private final LocalNetwork network = new LocalNetwork();
  private final List<MemberSpec> specs = new ArrayList<>();
  private final List<@Nullable EtcdMember> members = new ArrayList<>();
  private final List<Integer> ports = new ArrayList<>();
  private final Set<Link> cut = new HashSet<>();
  private final Set<Integer> paused = new HashSet<>();
  private final Runnable cleanup;

  private EtcdCluster(int nodes, Path directory, boolean isDurable, Runnable cleanup)
      throws IOException {
    if (nodes < 1 || nodes > NODES_MAX) {
      cleanup.run();
      throw new IllegalArgumentException("nodes: %d (expected: 1..%d)".formatted(nodes, NODES_MAX));
    }
    this.cleanup = cleanup;
    HeapShare heap = new HeapShare(nodes);
    try {
      for (int node = 1; node <= nodes; node++) {
        Path nodeDirectory = directory.resolve("node" + node);
        MemberSpec spec = new MemberSpec(node, nodes, nodeDirectory, isDurable, network, heap);
        EtcdMember member = spec.start(0);
        specs.add(spec);
        members.add(member);
        ports.add(member.server().port());
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
    running(1).node().campaign();
  }

  /**
   * Starts a temporary cluster, whose data is deleted when it is closed. Writes are faster because
   * nothing is fsynced.
   *
   * @param nodes the number of nodes, 1 to {@link #NODES_MAX}
   * @throws IOException if a node cannot listen on its port
   */
  public static EtcdCluster start(int nodes) throws IOException {
    Minimum.require(EtcdCluster.class, Minimum.GRPC_DISCOVERY, Minimum.PROTOBUF);
    Path directory = Trash.directory();
    return new EtcdCluster(nodes, directory, false, () -> Trash.delete(directory));
  }

  /**
   * Starts a durable cluster that stores its data in the given directory. Acknowledged writes
   * survive a restart.
   *
   * @param nodes the number of nodes, which must be the same each time the directory is used
   * @throws IOException if a node cannot listen on its port
   */
  public static EtcdCluster start(int nodes, Path directory) throws IOException {
    Minimum.require(EtcdCluster.class, Minimum.GRPC_DISCOVERY, Minimum.PROTOBUF);
    return new EtcdCluster(nodes, directory, true, () -> {});
  }

  private int index(int node) {
    Require.within("node", node, 1, members.size());
    return node - 1;
  }

  private EtcdMember running(int node) {
    EtcdMember member = members.get(index(node));
    if (member == null) {
      throw new IllegalStateException("node %d is killed; call restart() first".formatted(node));
    }
    return member;
  }

  /** Returns the number of nodes, including those that are not running. */
  public int size() {
    return members.size();
  }

  /** Returns the client URLs of all nodes, including those that are not running. */
  public List<String> endpoints() {
    return ports.stream().map(port -> "http://" + MemberSpec.HOST + ":" + port).toList();
  }

  /** Returns the client port of the given node. */
  public int port(int node) {
    return ports.get(index(node));
  }

  /**
   * Returns the number of the current leader, waiting until a majority has elected one.
   *
   * @throws IllegalStateException if there is no leader after 10 s
   */
  public int leader() {
    long end = System.nanoTime() + LEADER_TIMEOUT.toNanos();
    while (System.nanoTime() - end < 0) {
      for (int node = 1; node <= members.size(); node++) {
        EtcdMember member = members.get(node - 1);
        if (member != null && !paused.contains(node) && isConfirmedLeader(member)) {
          return node;
        }
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    throw new IllegalStateException("no leader was elected within %s".formatted(LEADER_TIMEOUT));
  }

  /** Returns whether the member is the leader, as confirmed by a linearizable read. */
  private static boolean isConfirmedLeader(EtcdMember member) {
    if (member.node().role().leader() != member.node().self()) {
      return false;
    }
    try {
      return member.node().read(() -> true).orTimeout(1, SECONDS).join();
    } catch (RuntimeException unconfirmed) {
      return false;
    }
  }

  /**
   * Stops a node as if its process had been killed. Calls in flight fail with {@code UNAVAILABLE}.
   *
   * @throws IllegalStateException if the node is already killed
   */
  public void kill(int node) {
    EtcdMember member = running(node);
    network.isolate(node);
    paused.remove(node);
    members.set(node - 1, null);
    specs.get(node - 1).stop(member);
    applyNetworkFaults();
  }

  /**
   * Restarts a {@link #kill killed} node with its previous data. The node serves clients once it
   * has caught up with a leader.
   *
   * @throws IllegalStateException if the node is running
   */
  public void restart(int node) throws IOException {
    if (members.get(index(node)) != null) {
      throw new IllegalStateException("node %d is running; call kill() first".formatted(node));
    }
    members.set(node - 1, specs.get(node - 1).start(port(node)));
  }

  /**
   * Freezes a node as if its process had been suspended, so that it responds to neither clients nor
   * peers.
   *
   * @throws IllegalStateException if the node is killed
   */
  public void pause(int node) {
    EtcdMember member = running(node);
    if (paused.add(node)) {
      member.pause();
      applyNetworkFaults();
    }
  }

  /** Resumes a node after {@link #pause}. Has no effect on a node that is not paused. */
  public void resume(int node) {
    if (paused.remove(node)) {
      running(node).resume();
      applyNetworkFaults();
    }
  }

  /**
   * Cuts the connection between two nodes, in both directions. Clients can still reach both nodes.
   */
  public void cut(int one, int other) {
    index(one);
    index(other);
    cut.add(new Link(Math.min(one, other), Math.max(one, other)));
    applyNetworkFaults();
  }

  /**
   * Clears all injected faults: restores cut connections, resumes paused nodes and restarts killed
   * nodes.
   */
  public void heal() throws IOException {
    cut.clear();
    for (int node = 1; node <= members.size(); node++) {
      if (members.get(node - 1) == null) {
        restart(node);
      }
      resume(node);
    }
    applyNetworkFaults();
  }

  private void applyNetworkFaults() {
    for (int one = 1; one <= specs.size(); one++) {
      for (int other = one + 1; other <= specs.size(); other++) {
        if (cut.contains(new Link(one, other)) || paused.contains(one) || paused.contains(other)) {
          network.cut(one, other);
          network.cut(other, one);
        } else {
          network.heal(one, other);
          network.heal(other, one);
        }
      }
    }
  }

  private <T> T callLeader(Function<ServerGroup, CompletableFuture<T>> call) {
    return call.apply(running(leader()).group()).join();
  }

  /** Revokes all leases as if they had expired, which deletes the keys attached to them. */
  public void expireLeases() {
    EtcdMember member = running(leader());
    List<Long> leases =
        member
            .group()
            .read(() -> member.machine().leases().all().stream().map(LeaseTable.Lease::id).toList())
            .join();
    for (long lease : leases) {
      callLeader(
          group -> group.propose(Command.of(LeaseRevokeRequest.newBuilder().setID(lease).build())));
    }
  }

  /** Compacts the history up to the latest revision. */
  public void compact() {
    EtcdMember member = running(leader());
    long revision = member.group().read(() -> member.machine().keys().latest().revision()).join();
    callLeader(group ->
        group.propose(Command.of(CompactionRequest.newBuilder().setRevision(revision).build())));
  }

  /** Deletes all keys and revokes all leases. The revision is not reset. */
  public void clear() {
    expireLeases();
    callLeader(group ->
        group.propose(
            Command.of(DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build())));
  }

  /** Terminates all calls and stops all nodes. Idempotent. */
  @Override
  public void close() {
    for (int at = 0; at < members.size(); at++) {
      EtcdMember member = members.get(at);
      if (member != null) {
        members.set(at, null);
        specs.get(at).stop(member);
      }
    }
    cleanup.run();
  }
}
