package io.quorate.raft;

import static io.quorate.raft.Group.get;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.harness.Ports;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The documented limit of a result that the leader returns to another node over gRPC. */
@Timeout(300)
@Tag("integration")
class ForwardedResultTest {
  private static final int LIMIT = 16 << 20;

  @TempDir Path directory;
  private final Map<Long, PeerAddress> addresses =
      Map.of(
          1L, new PeerAddress("127.0.0.1", Ports.reserve()),
          2L, new PeerAddress("127.0.0.1", Ports.reserve()));

  /** Returns as many bytes as a command asks for. */
  private static final class Zeros implements StateMachine {
    long requested;

    @Override
    public byte[] apply(long index, ByteBuffer command) {
      requested = command.getLong();
      return new byte[(int) requested];
    }

    @Override
    public View snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {}
  }

  private RaftServer open(long id) {
    var transport =
        GrpcTransportConfig.builder("test", id, addresses.get(id))
            .peers(addresses)
            .callTimeout(Duration.ofMinutes(1));
    return RaftServer.open(
        ServerConfig.of(id, directory.resolve("node-" + id)), new GrpcTransport(transport.build()));
  }

  private static RaftNode join(RaftServer server, Zeros machine) {
    return server.join(
        ReplicaConfig.of(CoreConfig.defaults(server.config().node()), 0),
        Membership.of(NodeIds.of(1), NodeIds.of(2)),
        machine);
  }

  @Test
  void a_result_of_16_mib_is_lost_although_its_command_is_applied() {
    try (RaftServer one = open(1);
        RaftServer two = open(2)) {
      Zeros state = new Zeros();
      RaftNode leader = join(one, state);
      RaftNode learner = join(two, new Zeros());
      await().ignoreExceptions().until(() -> get(learner.propose(Counter.bytes(1))).length == 1);

      assertThat(get(learner.propose(Counter.bytes(LIMIT - 1))).length).isEqualTo(LIMIT - 1);
      assertThatThrownBy(() -> learner.propose(Counter.bytes(LIMIT)).join())
          .hasCauseInstanceOf(RaftException.Unknown.class);
      assertThat(get(leader.read(() -> state.requested))).isEqualTo(LIMIT);
      assertThat(get(leader.propose(Counter.bytes(LIMIT))).length).isEqualTo(LIMIT);
    }
  }
}
