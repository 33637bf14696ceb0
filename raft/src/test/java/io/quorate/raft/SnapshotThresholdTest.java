package io.quorate.raft;

import static io.quorate.raft.Group.get;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.transport.local.LocalNetwork;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A state of 100 MiB, to which 80 MiB of commands are applied after a snapshot. */
@Tag("extended")
@Timeout(600)
class SnapshotThresholdTest {
  private static final byte[] MEBIBYTE = new byte[1 << 20];

  private static final class Large implements StateMachine {
    int snapshots;

    @Override
    public byte[] apply(long index, ByteBuffer command) {
      return null;
    }

    @Override
    public View snapshot() {
      snapshots++;
      return out -> {
        for (int i = 0; i < 100; i++) {
          out.write(MEBIBYTE);
        }
      };
    }

    @Override
    public void restore(InputStream in) {}
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 2"})
  void only_the_default_threshold_grows_with_the_snapshot(
      boolean isExplicit, int snapshots, @TempDir Path files) {
    ReplicaConfig config = Group.steady(ReplicaConfig.of(CoreConfig.defaults(1), 0));
    Large machine = new Large();
    try (RaftServer server =
        RaftServer.open(ServerConfig.of(1, files), new LocalNetwork().transport(1))) {
      RaftNode node =
          server.join(
              isExplicit ? config.snapshotBytes(64 << 20) : config, Membership.of(1), machine);
      node.campaign();
      get(node.read(() -> 0));
      node.snapshot();
      await().until(() -> get(node.status()).snapshot().index() > 0);
      for (int i = 0; i < 80; i++) {
        assertThat(get(node.propose(MEBIBYTE))).isEmpty();
      }
      assertThat(get(node.read(() -> machine.snapshots))).isEqualTo(snapshots);
    }
  }
}
