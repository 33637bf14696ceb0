package io.quorate.raft.transport.grpc;

/**
 * The reason why a node rejected a connection from another node. A rejected message or call has no
 * effect.
 */
public enum PeerRefusal {
  /**
   * The nodes belong to different clusters: compare {@link GrpcTransportConfig#cluster()} on both.
   */
  OTHER_CLUSTER("it belongs to another cluster (check the cluster of both nodes)"),
  /** A different node is listening at that address: check {@link GrpcTransportConfig#peers()}. */
  OTHER_NODE("another node listens at its address (check the addresses of the peers)"),
  /**
   * The nodes have no common version of the wire format, because their releases are too far apart
   * for a rolling upgrade: stop all nodes, and start them with the same release.
   */
  WIRE_VERSION(
      "the nodes have no common version of the wire format (stop all nodes, and start them with"
          + " the same release)"),
  /** The certificate does not contain the node's name; see {@link GrpcTls}. */
  CERTIFICATE(
      "the certificate does not have the node's name (check its subject alternative names)"),
  /** The handshake headers were missing or malformed: the client is not a node of this library. */
  MALFORMED(
      "the handshake is missing or malformed (check that the address is a node of this library)");

  private final String description;

  PeerRefusal(String description) {
    this.description = description;
  }

  /** Returns a human-readable description of the reason and its remedy. */
  public String description() {
    return description;
  }
}
