package io.quorate.etcd;

import io.quorate.core.internal.Minimum;
import io.quorate.etcd.internal.HeapShare;
import io.quorate.etcd.server.EtcdMember;
import io.quorate.etcd.server.Trash;
import io.quorate.raft.transport.local.LocalNetwork;
import java.io.IOException;
import java.nio.file.Path;

/**
 * An etcd node in this process, on the loopback interface. For several nodes see {@link
 * EtcdCluster}.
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
   * Starts a node on a free port. What it has acknowledged is on disk, and there again after a
   * restart from the same directory.
   *
   * @param directory of its data; created if it is missing
   * @throws IOException if it cannot listen
   */
  public static EtcdNode start(Path directory) throws IOException {
    return start(directory, 0);
  }

  /**
   * The same on a port of your choice.
   *
   * @param port 0 for a free one
   * @throws IOException if it cannot listen, for example because the port is in use
   */
  public static EtcdNode start(Path directory, int port) throws IOException {
    Minimum.require(EtcdNode.class, Minimum.GRPC_DISCOVERY, Minimum.PROTOBUF);
    return start(directory, true, port, () -> {});
  }

  /**
   * Starts a node whose data ends with it. Writes are faster, because nothing is fsynced.
   *
   * @throws IOException if it cannot listen
   */
  public static EtcdNode temporary() throws IOException {
    Minimum.require(EtcdNode.class, Minimum.GRPC_DISCOVERY, Minimum.PROTOBUF);
    Path directory = Trash.directory();
    return start(directory, false, 0, () -> Trash.delete(directory));
  }

  private static EtcdNode start(Path directory, boolean isDurable, int port, Runnable afterwards)
      throws IOException {
    MemberSpec spec =
        new MemberSpec(1, 1, directory, isDurable, new LocalNetwork(), new HeapShare(1));
    EtcdMember member = spec.start(port);
    member.node().campaign(); // Nobody else can lead.
    return new EtcdNode(
        member,
        () -> {
          spec.stop(member);
          afterwards.run();
        });
  }

  /** The port that clients connect to. */
  public int port() {
    return member.server().port();
  }

  /** Where clients connect to, as a URL. */
  public String endpoint() {
    return MemberSpec.endpoint(member);
  }

  /** Ends all calls and stops the node. Idempotent. */
  @Override
  public void close() {
    stop.run();
  }
}
