import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;

/** Two Raft nodes elect a leader and confirm a read over gRPC. */
final class UseRaft {
  private UseRaft() {}

  private static final class Stateless implements StateMachine {
    @Override
    public byte[] apply(long index, ByteBuffer command) {
      return new byte[0];
    }

    @Override
    public View snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {}
  }

  static void run(Path directory) throws Exception {
    Map<Long, PeerAddress> nodes =
        Map.of(
            1L, PeerAddress.parse("127.0.0.1:" + Etcd.freePort()),
            2L, PeerAddress.parse("127.0.0.1:" + Etcd.freePort()));
    try (RaftServer first = open(1, nodes, directory);
        RaftServer second = open(2, nodes, directory)) {
      join(first, 1);
      RaftNode node = join(second, 2);
      // A read fails if the election takes longer than its timeout, as on a busy machine.
      while (!node.read(() -> true).exceptionally(noLeader -> false).join()) {
        System.out.println("raft: no leader yet");
      }
    }
  }

  private static RaftServer open(long id, Map<Long, PeerAddress> nodes, Path directory) {
    GrpcTransportConfig config =
        GrpcTransportConfig.builder("versions", id, nodes.get(id)).peers(nodes).build();
    return RaftServer.open(
        ServerConfig.of(id, directory.resolve("node-" + id)), new GrpcTransport(config));
  }

  private static RaftNode join(RaftServer server, long id) {
    return server.join(
        ReplicaConfig.of(CoreConfig.defaults(id), 0), Membership.of(1, 2), new Stateless());
  }
}
