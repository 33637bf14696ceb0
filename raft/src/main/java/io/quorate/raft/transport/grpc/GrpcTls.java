package io.quorate.raft.transport.grpc;

import static java.util.Objects.requireNonNull;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.nio.file.Path;

/**
 * Encryption and authentication by TLS. All files are in PEM format. They are read again for each
 * new connection, so they can be replaced while the node runs. If they cannot be used then, such as
 * a new certificate beside the old key, what they held before stays in use and a warning is logged.
 *
 * <p><b>A certificate names its node</b> by a subject alternative name of type URI, {@code
 * quorate://CLUSTER/NODE} with the node id in decimal, unsigned. The client verifies that the
 * server's certificate has the name of the node that it wants to reach. Host names and addresses
 * are not verified, so that a node may move. With {@code mutual}, the server verifies the client's
 * certificate in the same way, so a node cannot impersonate another one, even with a certificate of
 * the same authority.
 *
 * @param certificateChain this node's certificate, followed by the intermediate ones
 * @param privateKey the certificate's private key; PKCS #8, not encrypted
 * @param trust the certificates of the trusted authorities
 * @param mutual whether clients must present a certificate too. Without it, any client that can
 *     reach the port and knows the name of the cluster can impersonate any node
 */
public record GrpcTls(Path certificateChain, Path privateKey, Path trust, boolean mutual) {
  public GrpcTls {
    requireNonNull(certificateChain, "certificateChain");
    requireNonNull(privateKey, "privateKey");
    requireNonNull(trust, "trust");
  }

  /** Mutual TLS: both sides present certificates. */
  public static GrpcTls mutual(Path certificateChain, Path privateKey, Path trust) {
    return new GrpcTls(certificateChain, privateKey, trust, true);
  }

  /** The subject alternative name that a node's certificate must have. */
  public static String nameOf(String cluster, long node) {
    return prefixOf(cluster) + Long.toUnsignedString(node);
  }

  static String prefixOf(String cluster) {
    return "quorate://" + cluster + "/";
  }

  /**
   * A context for another gRPC server of this process, which reads the files again as the transport
   * does. It checks no names.
   *
   * @throws IllegalArgumentException if a file cannot be used now
   */
  public SslContext serverContext() {
    return TlsContexts.of(this).server();
  }
}
