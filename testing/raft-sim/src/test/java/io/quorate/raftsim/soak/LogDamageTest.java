package io.quorate.raftsim.soak;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.wal.FileSystemDisk;
import io.quorate.core.wal.Recovery;
import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WalContents;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.local.LocalNetwork;
import io.quorate.raftsim.soak.node.KeyMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real log, and what its node says when it finds it damaged. */
final class LogDamageTest {
  private static final int SEEDS = 5;

  private static final CoreConfig CORE =
      CoreConfig.builder(1)
          .electionTimeout(Duration.ofMillis(60))
          .heartbeatInterval(Duration.ofMillis(20))
          .build();

  private static final RaftStoreConfig SMALL =
      RaftStoreConfig.defaults().wal(WalConfig.defaults().segmentBytes(256 << 10));

  @TempDir Path directory;

  /** Starts a group of one, lets it write, and ends it; whether it was in doubt at first. */
  private static boolean lives(Path data, int commands) {
    try (RaftServer server =
        RaftServer.open(ServerConfig.of(1, data), SMALL, new LocalNetwork().transport(1))) {
      RaftNode node =
          server.join(
              ReplicaConfig.of(CORE, 0).commandBytesMax(1_000), Membership.of(1), new KeyMachine());
      boolean inDoubt = node.status().join().inDoubt();
      if (commands > 0) {
        node.read(() -> "a leader is there").join();
      }
      for (int i = 0; i < commands; i++) {
        node.propose(("put 1 " + i).getBytes(US_ASCII)).join();
      }
      return inDoubt;
    }
  }

  private interface Found {
    void check(Path data, int seed) throws IOException;
  }

  private void damage(ProcessFaults.Damaging damaging, Found found) throws IOException {
    for (int seed = 1; seed <= SEEDS; seed++) {
      Path data = directory.resolve("seed-" + seed);
      assertThat(lives(data, 20)).isFalse();
      assertThat(lives(data, 0)).isFalse();
      LogDamage log = new LogDamage(data.resolve("log"), new Random(seed));
      assertThat(damaging.damage(log)).isNotEqualTo(LogDamage.NOTHING);
      found.check(data, seed);
    }
  }

  @Test
  void a_node_whose_log_has_lost_its_end_is_in_doubt() throws IOException {
    damage(
        LogDamage::loseEnd,
        (data, seed) -> assertThat(lives(data, 0)).as("seed %d", seed).isTrue());
  }

  /** Whether its node is in doubt depends on what was lost: not everything is needed any more. */
  @Test
  void a_log_that_has_lost_a_bit_says_so() throws IOException {
    damage(
        LogDamage::flipBit,
        (data, seed) ->
            assertThat(WalContents.read(new FileSystemDisk(data.resolve("log"))).recovery())
                .as("seed %d", seed)
                .extracting(Recovery::verdict)
                .isEqualTo(Recovery.Verdict.ROTTEN));
  }
}
