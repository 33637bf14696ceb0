package io.quorate.raft.upgrade;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.core.wal.WalConfig;
import io.quorate.raft.RaftException;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.core.Status;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The main class of a node's process. It runs with the classes of this release and with those of an
 * earlier one, so it uses only the API that they have in common.
 *
 * <pre>
 *   NODE DIRECTORY VOTERS PORT,PORT,... [waits]
 * </pre>
 *
 * <p>The ports are those of nodes 1, 2, ...; VOTERS is 0 for a joining node. With {@code waits},
 * the node does not campaign.
 *
 * <p>Each line of standard input is a request, {@code ID WORD [NUMBER]}; each line of standard
 * output a response, {@code ID WORD ...}. The process ends after {@code close}, and when standard
 * input ends.
 */
final class UpgradeNode {
  /** Small, so that a node needs a snapshot after a brief outage. */
  private static final int RETAIN_BYTES = 16 << 10;

  /** Long, so that a process pause on a busy machine does not trigger an election. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

  private static final int CHUNK_BYTES = 16 << 10;
  private static final int SEGMENT_BYTES = 512 << 10;

  private final RaftServer server;
  private final RaftNode node;
  private final Numbers numbers;

  private UpgradeNode(RaftServer server, RaftNode node, Numbers numbers) {
    this.server = server;
    this.node = node;
    this.numbers = numbers;
  }

  public static void main(String[] arguments) throws IOException {
    long self = Long.parseLong(arguments[0]);
    long[] voters = numbers(arguments[2]);
    Map<Long, PeerAddress> nodes = new HashMap<>();
    for (long port : numbers(arguments[3])) {
      nodes.put(nodes.size() + 1L, new PeerAddress("127.0.0.1", (int) port));
    }
    PeerAddress here = nodes.get(self);
    GrpcTransportConfig transport =
        GrpcTransportConfig.builder("upgraded", self, here)
            .peers(nodes)
            .snapshotChunkBytes(CHUNK_BYTES)
            .build();
    RaftStoreConfig store =
        RaftStoreConfig.defaults()
            .wal(WalConfig.defaults().segmentBytes(SEGMENT_BYTES))
            .cacheBytesMax(RETAIN_BYTES);
    CoreConfig core =
        CoreConfig.builder(self)
            .electionTimeout(arguments.length > 4 ? Duration.ofHours(1) : ELECTION_TIMEOUT)
            .heartbeatInterval(Duration.ofMillis(50))
            .retainBytesMax(RETAIN_BYTES)
            .messageBytesMax(CHUNK_BYTES)
            .build();
    ReplicaConfig replica =
        ReplicaConfig.of(core, 0).snapshotBytes(RETAIN_BYTES).commandBytesMax(CHUNK_BYTES);

    ServerConfig config = ServerConfig.of(self, Path.of(arguments[1]));
    RaftServer server = RaftServer.open(config, store, new GrpcTransport(transport));
    Numbers numbers = new Numbers();
    Membership members = voters[0] == 0 ? Membership.NONE : Membership.of(voters);
    RaftNode node = server.join(replica, members, numbers);
    new UpgradeNode(server, node, numbers).serveRequests();
  }

  private static long[] numbers(String list) {
    return Arrays.stream(list.split(",")).mapToLong(Long::parseLong).toArray();
  }

  private void serveRequests() throws IOException {
    respond("0", "ready");
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ");
      long number = words.length > 2 ? Long.parseLong(words[2]) : 0;
      if (words[1].equals("close")) {
        server.close();
        respond(words[0], "done");
        break;
      }
      var unused =
          answer(words[1], number)
              .handle((answer, why) -> why == null ? answer : failed(why))
              .thenAccept(answer -> respond(words[0], answer));
    }
    Runtime.getRuntime().halt(0);
  }

  private static synchronized void respond(String id, String answer) {
    System.out.println(id + " " + answer);
    System.out.flush();
  }

  private CompletableFuture<String> answer(String word, long number) {
    return switch (word) {
      case "put" -> done(node.propose(ByteBuffer.allocate(4).putInt((int) number).array()));
      case "has" -> node.read(() -> numbers.has((int) number)).thenApply(has -> "done " + has);
      case "transfer" -> done(node.transferLeadership(number));
      case "join" -> done(node.changeMembership(List.of(new MembershipChange.Join(number))));
      case "remove" -> done(node.changeMembership(List.of(new MembershipChange.Remove(number))));
      case "status" -> node.status().thenApply(this::words);
      case "identity" -> identity();
      case "numbers" ->
          CompletableFuture.completedFuture(
              "done " + Base64.getEncoder().encodeToString(numbers.contents().array()));
      default -> throw new IllegalArgumentException("request: " + word);
    };
  }

  /**
   * Works only on releases with group identities. The others lack the type that a lambda would
   * name.
   */
  private CompletableFuture<String> identity() {
    return CompletableFuture.completedFuture("done " + node.health().join().identity());
  }

  private static CompletableFuture<String> done(CompletableFuture<?> result) {
    return result.thenApply(any -> "done");
  }

  /** Formats a status in the field order of {@link NodeProcess.NodeStatus}. */
  private String words(Status now) {
    String voters =
        LongStream.of(now.membership().voters().toArray())
            .mapToObj(Long::toString)
            .collect(Collectors.joining(","));
    return String.join(
        " ",
        now.role().name(),
        "" + now.hardState().term(),
        "" + now.hardState().vote(),
        "" + now.leader(),
        "" + now.baseIndex(),
        "" + now.lastIndex(),
        "" + now.appliedIndex(),
        "" + now.inDoubt(),
        "" + numbers.restored(),
        (now.membership().isJoint() ? "joint:" : "") + voters,
        now.followers().stream()
            .filter(Status.Follower::active)
            .map(each -> each.node() + "=" + each.match())
            .collect(Collectors.joining(",", ",", ",")));
  }

  private static String failed(Throwable why) {
    Throwable cause =
        why instanceof CompletionException && why.getCause() != null ? why.getCause() : why;
    boolean hadNoEffect =
        cause instanceof RaftException.Refused || cause instanceof RaftException.Superseded;
    return (hadNoEffect ? "refused " : "unknown ") + cause;
  }
}
