package io.quorate.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/**
 * One of three nodes that replicate a set of words, with an HTTP API for {@link
 * PartitionContainerTest}. Its peers are the hosts {@code node-1} to {@code node-3}.
 */
final class ContainerNode implements StateMachine {
  static final int HTTP_PORT = 8080;
  private static final int RAFT_PORT = 7000;

  private final Set<String> words = new TreeSet<>();

  @Override
  public byte[] apply(long index, ByteBuffer command) {
    words.add(UTF_8.decode(command).toString());
    return "added".getBytes(UTF_8);
  }

  @Override
  public View snapshot() {
    byte[] lines = String.join("\n", words).getBytes(UTF_8);
    return out -> out.write(lines);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    words.clear();
    new String(in.readAllBytes(), UTF_8).lines().forEach(words::add);
  }

  /** Starts the node whose id is the only argument. */
  public static void main(String[] arguments) throws IOException {
    long id = Long.parseLong(arguments[0]);
    GrpcTransportConfig transport =
        GrpcTransportConfig.builder("words", id, new PeerAddress("0.0.0.0", RAFT_PORT))
            .peers(Map.of(1L, peer(1), 2L, peer(2), 3L, peer(3)))
            .build();
    ContainerNode state = new ContainerNode();
    RaftNode node =
        RaftServer.open(ServerConfig.of(id, Path.of("raft")), new GrpcTransport(transport))
            .join(ReplicaConfig.of(CoreConfig.defaults(id), 0), Membership.of(1, 2, 3), state);
    HttpServer http = HttpServer.create(new InetSocketAddress(HTTP_PORT), 0);
    http.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    http.createContext("/role", call -> respond(call, () -> node.role().role().name()));
    http.createContext(
        "/words", call -> respond(call, () -> node.read(state.words::toString).get(3, SECONDS)));
    http.createContext(
        "/add",
        call -> {
          byte[] word = call.getRequestURI().getQuery().getBytes(UTF_8);
          respond(call, () -> new String(node.propose(word).get(3, SECONDS), UTF_8));
        });
    http.start();
    System.out.println("ready");
  }

  private static PeerAddress peer(int id) {
    return new PeerAddress("node-" + id, RAFT_PORT);
  }

  private static void respond(HttpExchange call, Callable<String> action) throws IOException {
    String text;
    try {
      text = action.call();
    } catch (Exception e) {
      text = "failed: " + e;
    }
    try (call) {
      call.sendResponseHeaders(200, 0);
      call.getResponseBody().write(text.getBytes(UTF_8));
    }
  }
}
