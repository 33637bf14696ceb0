package io.quorate.raft.internal.grpc;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorate.raft.transport.grpc.GrpcTls;
import io.quorate.raft.transport.grpc.PeerRefusal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Identifies peers and negotiates the version of the wire format. The request headers of each call
 * and stream carry the cluster, the sender, the receiver and the versions that the sender supports.
 * The response headers carry the highest version that both nodes support. Immutable.
 *
 * @param lineage see {@link Lineage}; empty for a cluster that was never restored from a backup
 * @param versionMin the lowest version that this node supports
 * @param versionMax the highest version that this node supports
 * @param authenticated whether clients are authenticated by certificates
 */
public record Handshake(
    String cluster,
    String lineage,
    long node,
    int versionMin,
    int versionMax,
    boolean authenticated) {
  private static final Pattern VERSIONS = Pattern.compile("(\\d{1,6})-(\\d{1,6})");

  public Handshake(
      String cluster, long node, int versionMin, int versionMax, boolean authenticated) {
    this(cluster, "", node, versionMin, versionMax, authenticated);
  }

  /** Returns a copy with another lineage. */
  public Handshake withLineage(String other) {
    return new Handshake(cluster, other, node, versionMin, versionMax, authenticated);
  }

  /**
   * Returns the cluster name followed by its lineage, if any. A plain cluster name cannot contain
   * the separator, so the two cannot be confused.
   */
  public String qualifiedCluster() {
    return lineage.isEmpty() ? cluster : cluster + "+" + lineage;
  }

  /** A client that was accepted. */
  record Accepted(long from, int version) {}

  /** The headers with which this node calls another one. */
  Metadata requestHeaders(long to) {
    Metadata headers = new Metadata();
    headers.put(Wire.CLUSTER, qualifiedCluster());
    headers.put(Wire.FROM, Long.toUnsignedString(node));
    headers.put(Wire.TO, Long.toUnsignedString(to));
    headers.put(Wire.VERSION, versionMin + "-" + versionMax);
    return headers;
  }

  /** The version that the other node has chosen; 0 if this node does not support it. */
  int chosen(Metadata responseHeaders) {
    String version = responseHeaders.get(Wire.VERSION);
    if (version == null || !version.matches("\\d{1,6}")) {
      return 0;
    }
    int chosen = Integer.parseInt(version);
    return chosen >= versionMin && chosen <= versionMax ? chosen : 0;
  }

  /**
   * Accepts a client and sends it the version, or refuses its call.
   *
   * @return the client; {@code null} if the call was refused
   */
  @Nullable Accepted accept(ServerCall<?, ?> call, Metadata headers) {
    String clientCluster = headers.get(Wire.CLUSTER);
    long from = node(headers.get(Wire.FROM));
    long to = node(headers.get(Wire.TO));
    String versions = headers.get(Wire.VERSION);
    Matcher range = VERSIONS.matcher(versions == null ? "" : versions);
    if (clientCluster == null || from == 0 || to == 0 || !range.matches()) {
      return refuse(call, PeerRefusal.MALFORMED);
    }
    if (!clientCluster.equals(qualifiedCluster())) {
      return refuse(call, PeerRefusal.OTHER_CLUSTER);
    }
    if (to != node) {
      return refuse(call, PeerRefusal.OTHER_NODE);
    }
    if (from == node
        || (authenticated && !hasCertificateName(call, GrpcTls.nameOf(cluster, from)))) {
      return refuse(call, PeerRefusal.CERTIFICATE);
    }
    int version = Math.min(versionMax, Integer.parseInt(range.group(2)));
    if (version < Math.max(versionMin, Integer.parseInt(range.group(1)))) {
      return refuse(call, PeerRefusal.WIRE_VERSION);
    }
    Metadata responseHeaders = new Metadata();
    responseHeaders.put(Wire.VERSION, Integer.toString(version));
    call.sendHeaders(responseHeaders);
    return new Accepted(from, version);
  }

  /** Closes the call with the reason, and returns {@code null} as the result of {@link #accept}. */
  private static @Nullable Accepted refuse(ServerCall<?, ?> call, PeerRefusal refusal) {
    Metadata trailers = new Metadata();
    trailers.put(Wire.REFUSAL, refusal.name());
    call.close(Status.FAILED_PRECONDITION.withDescription(refusal.description()), trailers);
    return null;
  }

  static boolean hasCertificateName(ServerCall<?, ?> call, String name) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    try {
      return session != null && NodeTrust.names(session.getPeerCertificates()[0], name);
    } catch (SSLPeerUnverifiedException none) {
      return false; // Without a certificate the client is not authenticated.
    }
  }

  private static long node(@Nullable String text) {
    if (text == null || !text.matches("\\d{1,20}")) {
      return 0;
    }
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException tooLarge) {
      return 0; // 0 is not the id of any node.
    }
  }

  /** The reason why a call was refused; {@code null} if it was not. */
  static @Nullable PeerRefusal refusal(@Nullable Metadata trailers) {
    String name = trailers == null ? null : trailers.get(Wire.REFUSAL);
    for (PeerRefusal refusal : PeerRefusal.values()) {
      if (refusal.name().equals(name)) {
        return refusal;
      }
    }
    return name == null ? null : PeerRefusal.MALFORMED;
  }
}
