package io.quorate.etcd;

import io.quorate.core.internal.Minimum;
import io.quorate.etcd.internal.HeapShare;
import io.quorate.etcd.internal.server.EtcdMember;
import io.quorate.etcd.internal.server.Trash;
import io.quorate.raft.transport.local.LocalNetwork;
import java.io.IOException;
import java.nio.file.Path;

/**
 * An embedded, single-node etcd server that listens on the loopback interface. For several nodes,
 * see {@link EtcdCluster}.
 *
 * <pre>{@code
 * try (EtcdNode node = EtcdNode.start(directory)) {
 *   Client client = Client.builder().endpoints(node.endpoint()).build();
 * }
 * }</pre>
 */
public final class EtcdNode implements AutoCloseable {
  private final EtcdMember member;
  private final Runnable stop;

  private EtcdNode(EtcdMember member, Runnable stop) {
    this.member = member;
    this.stop = stop;
  }

  /**
   * Starts a durable node on a free port. Acknowledged writes are on disk and survive a restart
   * from the same directory.
   *
   * @param directory the data directory; created if it is missing
   * @throws IOException if the node cannot listen on a port
   */
  public static EtcdNode start(Path directory) throws IOException {
    return start(directory, 0);
  }

  /**
   * Starts a durable node like {@link #start(Path)}, on the given port.
   *
   * @param port the client port, or 0 for any free port
   * @throws IOException if the node cannot listen on the port, for example because it is in use
   */
  public static EtcdNode start(Path directory, int port) throws IOException {
    Minimum.require(EtcdNode.class, Minimum.GRPC_DISCOVERY, Minimum.PROTOBUF);
    return start(directory, true, port, () -> {});
  }

  /**
   * Starts a temporary node on a free port, whose data is deleted when it is closed. Writes are
   * faster because nothing is fsynced.
   *
   * @throws IOException if the node cannot listen on a port
   */
  public static EtcdNode temporary() throws IOException {
    Minimum.require(EtcdNode.class, Minimum.GRPC_DISCOVERY, Minimum.PROTOBUF);
    Path directory = Trash.directory();
    return start(directory, false, 0, () -> Trash.delete(directory));
  }

  private static EtcdNode start(Path directory, boolean isDurable, int port, Runnable cleanup)
      throws IOException {
    MemberSpec spec =
        new MemberSpec(1, 1, directory, isDurable, new LocalNetwork(), new HeapShare(1));
    EtcdMember member;
    try {
      member = spec.start(port);
    } catch (IOException | RuntimeException e) {
      cleanup.run();
      throw e;
    }
    member.node().campaign(); // The only voter need not wait for an election timeout.
    return new EtcdNode(
        member,
        () -> {
          spec.stop(member);
          cleanup.run();
        });
  }

  /** Returns the port on which the node serves clients. */
  public int port() {
    return member.server().port();
  }

  /** Returns the URL at which the node serves clients. */
  public String endpoint() {
    return MemberSpec.endpoint(member);
  }

  /** Terminates all calls and stops the node. Idempotent. */
  @Override
  public void close() {
    stop.run();
  }
}
