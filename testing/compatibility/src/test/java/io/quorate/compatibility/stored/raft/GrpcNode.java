package io.quorate.compatibility.stored.raft;

import static io.quorate.compatibility.stored.Readers.get;
import static io.quorate.compatibility.stored.Readers.waitUntil;

import io.quorate.harness.Ports;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.operator.OperatorService;
import io.quorate.raft.operator.RaftOperator;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A node of group 7 on gRPC, with an operator service. Only node 1 bootstraps a group. */
final class GrpcNode implements AutoCloseable {
  private final Counter counter = new Counter();
  private final CompletableFuture<Long> leading = new CompletableFuture<>();
  private final RaftServer server;
  private final OperatorService service;
  private final RaftNode node;

  /** Starts the node. The table of addresses includes the node's own. */
  GrpcNode(long id, Path directory, Map<Long, PeerAddress> table) {
    var network = GrpcTransportConfig.builder("counters", id, table.get(id)).peers(table);
    var transport = new GrpcTransport(network.ioThreads(1).build());

    var config = ServerConfig.of(id, directory).transferTimeout(Duration.ZERO);
    server = RaftServer.open(config, RaftGroups.STORAGE, transport);
    service = OperatorService.start(server, transport);
    CoreConfig core = RaftGroups.core(id, Duration.ofSeconds(3));
    var replica = ReplicaConfig.of(core, 7).commandBytesMax(12 << 10).snapshotBytes(32 << 10);
    node = server.join(replica, id == 1 ? Membership.of(1) : Membership.NONE, counter);
    node.onLeaderReady(leading::complete);
  }

  static GrpcNode alone(Path directory) {
    return new GrpcNode(1, directory, Map.of(1L, freeAddress()));
  }

  static PeerAddress freeAddress() {
    return new PeerAddress("127.0.0.1", Ports.reserve());
  }

  /** Makes the only voter lead, and returns its term. */
  long lead() throws Exception {
    node.campaign();
    return get(leading);
  }

  long total() throws Exception {
    waitUntil("a read", () -> get(node.read(() -> true).exceptionally(noLeader -> false)));
    return get(node.read(counter::total));
  }

  long term() {
    return node.role().term();
  }

  String identity() throws Exception {
    waitUntil("an identity", () -> !get(node.health()).identity().isEmpty());
    return get(node.health()).identity();
  }

  RaftOperator operator() {
    return service.operator().group(7).timeout(Duration.ofSeconds(60));
  }

  @Override
  public void close() {
    service.close();
    server.close();
  }
}
