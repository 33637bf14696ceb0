package io.quorate.raft.internal.grpc;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Separates clusters that have the same name and node ids but unrelated logs, such as a cluster and
 * the one restored from its backup. Nodes of different lineages refuse each other with {@link
 * io.quorate.raft.transport.grpc.PeerRefusal#OTHER_CLUSTER}. Certificates do not contain the
 * lineage, so they stay valid after a restore. The default lineage is the empty string.
 */
public final class Lineage {
  private static final Pattern TEXT = Pattern.compile("[0-9a-f]{0,64}");

  private Lineage() {}

  /**
   * Sets the lineage of a transport.
   *
   * @param lineage up to 64 lower-case hexadecimal digits
   * @throws IllegalStateException if the transport was started
   */
  public static void set(GrpcTransport transport, String lineage) {
    if (!TEXT.matcher(lineage).matches()) {
      throw new IllegalArgumentException(
          "lineage: '%s' (expected: %s)".formatted(lineage, TEXT.pattern()));
    }
    transport.lineage(lineage);
  }

  /**
   * Asks all peers for their lineage, concurrently, and waits for {@link
   * io.quorate.raft.transport.grpc.GrpcTransportConfig#callTimeout} at most. The transport need not
   * be started.
   *
   * @return the lineages of the peers that responded, by node id
   * @throws IOException if TLS cannot be set up
   */
  public static Map<Long, String> ofPeers(GrpcTransport transport) throws IOException {
    Map<Long, CompletableFuture<Optional<String>>> calls = new HashMap<>();
    for (Map.Entry<Long, PeerAddress> peer : transport.addresses().entrySet()) {
      calls.put(peer.getKey(), ask(transport, peer.getKey(), peer.getValue()));
    }
    Map<Long, String> lineages = new HashMap<>();
    calls.forEach((node, call) -> call.join().ifPresent(lineage -> lineages.put(node, lineage)));
    return lineages;
  }

  private static CompletableFuture<Optional<String>> ask(
      GrpcTransport transport, long node, PeerAddress address) throws IOException {
    Net net = transport.net();
    ManagedChannel channel = net.open(node, address, net.loop());
    CompletableFuture<Optional<String>> response = new CompletableFuture<>();
    ClientCall<InputStream, ByteBuffer> call = channel.newCall(Wire.ALIVE, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            String lineage = Objects.requireNonNullElse(trailers.get(Wire.LINEAGE), "");
            boolean isValid = status.isOk() && TEXT.matcher(lineage).matches();
            response.complete(isValid ? Optional.of(lineage) : Optional.empty());
          }
        },
        new Metadata());
    call.halfClose();
    return response
        .completeOnTimeout(
            Optional.empty(), transport.config().callTimeout().toNanos(), NANOSECONDS)
        .whenComplete((lineage, failure) -> net.release(channel));
  }
}
