package io.quorate.raftsim.txlog;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;

import io.quorate.core.wal.WalConfig;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.core.Role;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.session.SessionMachine;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.local.LocalNetwork;
import io.quorate.raft.txlog.TransactionTable;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A group of three servers in this process, each with a directory of its own. */
final class RaftLogCluster implements AutoCloseable {
  static final int NODES = 3;

  /** The components of a running node. */
  record Running(RaftServer server, RaftNode node, TransactionTable table) {}

  private final Path root;
  private final long snapshotBytes;
  private final int sessionsMax;
  private final LocalNetwork network = new LocalNetwork();
  private final Map<Long, Running> running = new TreeMap<>();
  private final Map<Long, Path> directories = new TreeMap<>();
  private int crashes;

  RaftLogCluster(Path root, long snapshotBytes, int sessionsMax) {
    this.root = root;
    this.snapshotBytes = snapshotBytes;
    this.sessionsMax = sessionsMax;
    for (long node = 1; node <= NODES; node++) {
      directories.put(node, root.resolve(node + "-life-0"));
    }
  }

  LocalNetwork network() {
    return network;
  }

  boolean isRunning() {
    return !running.isEmpty();
  }

  Running node(long node) {
    return requireNonNull(running.get(node), "the node is not running");
  }

  void startAll() {
    directories.keySet().forEach(this::start);
  }

  void start(long node) {
    Path directory = requireNonNull(directories.get(node));
    ServerConfig config =
        ServerConfig.of(node, directory)
            .tickInterval(Duration.ofMillis(5))
            .transferTimeout(Duration.ZERO);
    RaftStoreConfig storage =
        RaftStoreConfig.defaults()
            .wal(
                WalConfig.defaults()
                    .segmentBytes(8 << 20)
                    .queueBytesMax(6 << 20)
                    .recordBytesMax(5 << 20)
                    .freeBytesMin(0));
    RaftServer server = RaftServer.open(config, storage, network.transport(node));
    TransactionTable table = new TransactionTable();
    CoreConfig core =
        CoreConfig.builder(node)
            .electionTimeout(Duration.ofMillis(400))
            .heartbeatInterval(Duration.ofMillis(50))
            .diskStallLimit(Duration.ofSeconds(30))
            .build();
    try {
      RaftNode joined =
          server.join(
              ReplicaConfig.of(core, 7).snapshotBytes(snapshotBytes),
              Membership.of(1, 2, 3),
              new SessionMachine(table, sessionsMax));
      running.put(node, new Running(server, joined, table));
    } catch (RuntimeException refused) {
      server.close();
      throw refused;
    }
  }

  /** Shuts down a node cleanly. */
  void stop(long node) {
    Running stopped = running.remove(node);
    if (stopped != null) {
      stopped.server().close();
    }
  }

  void stopAll() {
    directories.keySet().forEach(this::stop);
  }

  /**
   * Simulates a simultaneous crash of all nodes: cuts all links, then copies the data directories
   * without a clean shutdown. The next start uses the copies.
   */
  void crashAll() throws IOException {
    running.keySet().forEach(network::isolate);
    crashes++;
    for (long node : directories.keySet()) {
      Path left = requireNonNull(directories.get(node));
      Path next;
      int copy = 0;
      do {
        next = root.resolve("%d-life-%d-%d".formatted(node, crashes, copy++));
      } while (!tryCopy(left, next));
      directories.put(node, next);
    }
    stopAll();
    network.healAll();
  }

  /**
   * Copies a directory. Returns false if a file was deleted during the copy, because the result may
   * then be a state that never existed.
   */
  private static boolean tryCopy(Path from, Path to) throws IOException {
    try {
      Files.walkFileTree(
          from,
          new SimpleFileVisitor<Path>() {
            @Override
            public FileVisitResult preVisitDirectory(Path dir, BasicFileAttributes attributes)
                throws IOException {
              Files.createDirectories(to.resolve(from.relativize(dir)));
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
              Files.copy(file, to.resolve(from.relativize(file)));
              return FileVisitResult.CONTINUE;
            }
          });
      return true;
    } catch (NoSuchFileException gone) {
      return false;
    }
  }

  /** Returns a running node that does not lead now. */
  long follower() {
    return other(leader());
  }

  /** Returns a running node other than the given one, even if the leader has changed since. */
  long other(long node) {
    return running.keySet().stream().filter(each -> each != node).findFirst().orElseThrow();
  }

  /** Waits until all running nodes know the same leader, and returns it. */
  long leader() {
    return await("a leader").until(this::knownLeader, Optional::isPresent).orElseThrow();
  }

  private Optional<Long> knownLeader() {
    return running.values().stream()
        .map(Running::node)
        .filter(node -> node.role().role() == Role.LEADER)
        .map(RaftNode::self)
        .filter(id -> running.values().stream().allMatch(one -> one.node().role().leader() == id))
        .findFirst();
  }

  @Override
  public void close() {
    stopAll();
  }
}
