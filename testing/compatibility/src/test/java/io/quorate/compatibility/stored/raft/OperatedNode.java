package io.quorate.compatibility.stored.raft;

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

/** A node on gRPC with an operator service, and without a configured table of addresses. */
record OperatedNode(long id, PeerAddress address, RaftServer server, OperatorService service)
    implements AutoCloseable {
  static final String CLUSTER = "counters";

  static OperatedNode start(String cluster, long id, Path directory, int port) {
    PeerAddress here = new PeerAddress("127.0.0.1", port);
    GrpcTransport transport =
        new GrpcTransport(GrpcTransportConfig.builder(cluster, id, here).ioThreads(1).build());
    ServerConfig config = ServerConfig.of(id, directory).transferTimeout(Duration.ZERO);
    RaftServer server = RaftServer.open(config, RaftGroups.STORAGE, transport);
    return new OperatedNode(id, here, server, OperatorService.start(server, transport));
  }

  /** Joins a group. Node 1 bootstraps it, and the others wait to be added. */
  RaftNode join(int group, Counter counter) {
    CoreConfig core = RaftGroups.core(id, Duration.ofMillis(1500));
    RaftNode node =
        server.join(
            ReplicaConfig.of(core, group).commandBytesMax(12 << 10).snapshotBytes(32 << 10),
            id == 1 ? Membership.of(1) : Membership.NONE,
            counter);
    if (id == 1) {
      node.campaign();
    }
    return node;
  }

  RaftOperator operator() {
    return RaftOperator.at(address).timeout(Duration.ofSeconds(60));
  }

  @Override
  public void close() {
    service.close();
    server.close();
  }
}
