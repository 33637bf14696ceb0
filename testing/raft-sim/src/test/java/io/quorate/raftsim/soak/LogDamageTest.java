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
import io.quorate.raftsim.internal.soak.node.KeyMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a real node detects the corruption that {@link LogDamage} injects. */
@Tag("repeat")
final class LogDamageTest {
  private static final int SEEDS = 5;

  private static final CoreConfig CORE =
      CoreConfig.builder(1)
          .electionTimeout(Duration.ofMillis(60))
          .heartbeatInterval(Duration.ofMillis(20))
          .diskStallLimit(Duration.ofMinutes(1))
          .build();

  private static final RaftStoreConfig SMALL =
      RaftStoreConfig.defaults().wal(WalConfig.defaults().segmentBytes(256 << 10));

  @TempDir Path directory;

  /**
   * Starts a single-node group, writes commands and stops it. Returns whether the node started in
   * doubt, that is, detected possible data loss.
   */
  private static boolean runNode(Path data, int commands) {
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

  @Test
  void a_node_with_a_truncated_log_detects_possible_data_loss() throws IOException {
    for (int seed = 1; seed <= SEEDS; seed++) {
      Path data = directory.resolve("seed-" + seed);
      assertThat(runNode(data, 20)).isFalse();
      assertThat(runNode(data, 0)).isFalse();

      String damage = new LogDamage(data.resolve("log"), new Random(seed)).loseEnd();

      assertThat(damage).isNotEqualTo(LogDamage.NOTHING);
      assertThat(runNode(data, 0)).as("seed %d", seed).isTrue();
    }
  }

  /** Uses enough seeds that some flips hit record padding, whose position depends on timing. */
  @Test
  void a_flipped_bit_is_always_detected() throws IOException {
    Path original = directory.resolve("original");
    assertThat(runNode(original, 20)).isFalse();
    assertThat(runNode(original, 0)).isFalse();
    for (int seed = 1; seed <= 60; seed++) {
      Path copy = Files.createDirectory(directory.resolve("seed-" + seed));
      try (Stream<Path> files = Files.list(original.resolve("log"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.copy(file, copy.resolve(file.getFileName()));
        }
      }

      new LogDamage(copy, new Random(seed)).flipBit();

      assertThat(WalContents.read(new FileSystemDisk(copy)).recovery().verdict())
          .as("seed %d", seed)
          .isEqualTo(Recovery.Verdict.ROTTEN);
    }
  }
}
