package io.quorate.raft.transport.grpc;

import static java.util.Objects.requireNonNull;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.quorate.raft.internal.grpc.TlsContexts;
import java.nio.file.Path;

/**
 * The TLS settings of a transport, for encryption and authentication. All files are in PEM format.
 * They are reloaded for each new connection, so certificates can be rotated while the node is
 * running. If the files are unusable at that moment, for example because a new certificate is
 * paired with the old key, the previous contents stay in use and a warning is logged.
 *
 * <p><b>A certificate identifies its node</b> by a subject alternative name of type URI, {@code
 * quorate://CLUSTER/NODE}, with the node id as an unsigned decimal number. The client verifies that
 * the server's certificate names the node that it intends to reach. Host names and addresses are
 * not verified, so a node can move. With {@code mutual}, the server verifies the client's
 * certificate in the same way, so a node cannot impersonate another, even with a certificate from
 * the same authority.
 *
 * @param certificateChain this node's certificate, followed by any intermediate certificates
 * @param privateKey the certificate's private key, in unencrypted PKCS #8 format
 * @param trust the certificates of the trusted certificate authorities
 * @param mutual whether clients must also present a certificate. If false, any client that can
 *     reach the port and has the name of the cluster can impersonate any node
 */
public record GrpcTls(Path certificateChain, Path privateKey, Path trust, boolean mutual) {
  public GrpcTls {
    requireNonNull(certificateChain, "certificateChain");
    requireNonNull(privateKey, "privateKey");
    requireNonNull(trust, "trust");
  }

  /** Returns settings for mutual TLS, in which both sides present certificates. */
  public static GrpcTls mutual(Path certificateChain, Path privateKey, Path trust) {
    return new GrpcTls(certificateChain, privateKey, trust, true);
  }

  /** The subject alternative name that a node's certificate must have. */
  public static String nameOf(String cluster, long node) {
    return prefixOf(cluster) + Long.toUnsignedString(node);
  }

  /**
   * Returns the prefix of the names in a cluster's certificates.
   *
   * @hidden
   */
  public static String prefixOf(String cluster) {
    return "quorate://" + cluster + "/";
  }

  /**
   * Returns an SSL context for another gRPC server in this process. It reloads the files as the
   * transport does, but does not verify node names.
   *
   * @throws IllegalArgumentException if a file is unusable at the time of the call
   */
  public SslContext serverContext() {
    return TlsContexts.of(this).server();
  }
}
