package io.quorate.raftsim.internal.soak.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.core.wal.FileSystemDisk;
import io.quorate.core.wal.WalConfig;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The main class of a node's process.
 *
 * <pre>
 *   NODE DIRECTORY SOCKET HOST:PORT VOTER,... PEER=HOST:PORT,...
 * </pre>
 *
 * <p>{@value #NOBODY} stands for an empty list: no voters for a node that will join the group, or
 * no peers. The process serves clients on the socket file SOCKET and other nodes on HOST:PORT. It
 * prints {@code ready PORT DOUBT}, where DOUBT is {@code true} if the node may have lost entries
 * that it had acknowledged. It reads commands from standard input: {@code full true|false}, {@code
 * snapshots MILLISECONDS} for {@link SlowSnapshots}, {@code neighbour} for a {@link
 * NoisyNeighbour}, {@code slow MILLISECONDS} delays each fsync of the log, and {@code peers
 * PEER=HOST:PORT,...} replaces the addresses of the other nodes. The end of standard input means
 * that the parent process has exited, so this one exits immediately, without closing anything. Exit
 * code {@value #STOPPED}: the node has stopped by itself.
 */
public final class SoakNode {
  /** The exit code if the node has stopped by itself. */
  public static final int STOPPED = 4;

  /** The placeholder for an empty list of node IDs or peers in arguments and responses. */
  public static final String NOBODY = "-";

  private static final int PARENT_EXITED_EXIT_CODE = 3;

  /** The listen backlog, which must hold the clients that connect while this process is paused. */
  private static final int CLIENTS_MAX = 4096;

  /**
   * Small, so that snapshots are taken, sent and restored, and old segments deleted, all the time.
   */
  private static final int SNAPSHOT_BYTES = 16 << 10;

  private static final int SEGMENT_BYTES = 512 << 10;
  private static final int CHUNK_BYTES = 16 << 10;

  private SoakNode() {}

  /** Runs a node; the arguments are described in the class documentation. */
  public static void main(String[] arguments) throws IOException {
    long self = Long.parseLong(arguments[0]);
    Path directory = Path.of(arguments[1]);
    Path socketPath = Path.of(arguments[2]);
    SlowDisk disk = new SlowDisk(new FileSystemDisk(directory.resolve("log")));
    GrpcTransport transport =
        new GrpcTransport(transport(self, address(arguments[3]), peers(arguments[5])));
    SlowSnapshots snapshots = new SlowSnapshots(transport, new AtomicLong());
    CompletableFuture<RaftServer> opened = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .name("soak-parent")
        .start(() -> readCommands(disk, transport, snapshots, opened, socketPath));

    RaftServer server =
        RaftServer.open(ServerConfig.of(self, directory), store(), disk, snapshots.view());
    opened.complete(server);
    KeyMachine machine = new KeyMachine();
    RaftNode node = server.join(replica(self), voters(arguments[4]), machine);
    boolean inDoubt = node.status().join().inDoubt();
    try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      socket.bind(UnixDomainSocketAddress.of(socketPath), CLIENTS_MAX);
      System.out.printf(Locale.ROOT, "ready %d %s%n", transport.port(), inDoubt);
      System.out.flush();
      new ClientHandler(node, machine, SoakNode::stopped).accept(socket);
    }
  }

  /**
   * Formats peers as {@code ID=HOST:PORT,...} for a node's command line or its {@code peers}
   * command. An empty map becomes {@value #NOBODY}.
   */
  public static String words(Map<Long, PeerAddress> peers) {
    return peers.isEmpty()
        ? NOBODY
        : peers.entrySet().stream()
            .map(peer -> peer.getKey() + "=" + peer.getValue())
            .collect(Collectors.joining(","));
  }

  private static Map<Long, PeerAddress> peers(String list) {
    Map<Long, PeerAddress> peers = new TreeMap<>();
    if (!list.equals(NOBODY)) {
      for (String peer : list.split(",")) {
        String[] parts = peer.split("=");
        peers.put(Long.parseLong(parts[0]), address(parts[1]));
      }
    }
    return peers;
  }

  private static PeerAddress address(String hostAndPort) {
    String[] parts = hostAndPort.split(":");
    return new PeerAddress(parts[0], Integer.parseInt(parts[1]));
  }

  private static Membership voters(String list) {
    return list.equals(NOBODY)
        ? Membership.NONE
        : Membership.of(Stream.of(list.split(",")).mapToLong(Long::parseLong).toArray());
  }

  private static void readCommands(
      SlowDisk disk,
      GrpcTransport transport,
      SlowSnapshots snapshots,
      CompletableFuture<RaftServer> server,
      Path socketPath) {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.startsWith("slow ")) {
          disk.delay(Duration.ofMillis(Long.parseLong(line.substring(5))));
        } else if (line.startsWith("full ")) {
          disk.full(line.endsWith("true"));
        } else if (line.startsWith("snapshots ")) {
          snapshots.pauseMillis().set(Long.parseLong(line.substring(10)));
        } else if (line.equals("neighbour")) {
          Thread.startVirtualThread(() -> NoisyNeighbour.writeAndDrop(server.join()));
        } else if (line.startsWith("peers ")) {
          transport.peers(peers(line.substring(6)));
        }
      }
    } catch (IOException e) {
      System.err.println("standard input: " + e);
    }
    deleteSocket(socketPath);
    Runtime.getRuntime().halt(PARENT_EXITED_EXIT_CODE);
  }

  /**
   * Deletes the socket file, since the parent has ended; the last node also deletes the directory.
   */
  private static void deleteSocket(Path socketPath) {
    try {
      Files.deleteIfExists(socketPath);
      Files.deleteIfExists(socketPath.getParent());
    } catch (IOException e) {
      // Other nodes still have their files there.
    }
  }

  private static void stopped(Throwable why) {
    System.err.println("the node has stopped: " + why + ", because of " + why.getCause());
    Runtime.getRuntime().halt(STOPPED);
  }

  private static GrpcTransportConfig transport(
      long self, PeerAddress bind, Map<Long, PeerAddress> peers) {
    return GrpcTransportConfig.builder("soak", self, bind)
        .peers(peers)
        .snapshotChunkBytes(CHUNK_BYTES)
        .snapshotStallMax(Duration.ofSeconds(10))
        .build();
  }

  private static RaftStoreConfig store() {
    return RaftStoreConfig.defaults()
        .wal(WalConfig.defaults().segmentBytes(SEGMENT_BYTES))
        .cacheBytesMax(SNAPSHOT_BYTES);
  }

  private static ReplicaConfig replica(long self) {
    return ReplicaConfig.of(
            CoreConfig.builder(self)
                .electionTimeout(Duration.ofMillis(500))
                .heartbeatInterval(Duration.ofMillis(50))
                .diskStallLimit(Duration.ofSeconds(1))
                .retainBytesMax(SNAPSHOT_BYTES)
                .messageBytesMax(CHUNK_BYTES)
                .build(),
            0)
        .snapshotBytes(SNAPSHOT_BYTES)
        .commandBytesMax(CHUNK_BYTES);
  }
}
