package io.quorate.raft.internal.grpc;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * A server-side SSL context that delegates to the latest context for each new connection, so that
 * certificates can be rotated without a restart.
 */
final class ReloadingSslContext extends SslContext {
  private final Supplier<SslContext> latest;

  ReloadingSslContext(Supplier<SslContext> latest) {
    this.latest = latest;
  }

  /**
   * Parses a certificate chain and its private key. Declared here because Netty's PEM parsers are
   * accessible only to subclasses of {@link SslContext}.
   */
  static TlsContexts.Identity identity(InputStream certificates, InputStream key)
      throws IOException, GeneralSecurityException {
    return new TlsContexts.Identity(certificates(certificates), toPrivateKey(key, null));
  }

  static List<X509Certificate> certificates(InputStream pem) throws GeneralSecurityException {
    return List.of(toX509Certificates(pem));
  }

  @Override
  public boolean isClient() {
    return false;
  }

  @Override
  public List<String> cipherSuites() {
    return latest.get().cipherSuites();
  }

  @Override
  // The method is abstract, and gRPC calls it to check for HTTP/2 support.
  @SuppressWarnings("deprecation")
  public io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNegotiator
      applicationProtocolNegotiator() {
    return latest.get().applicationProtocolNegotiator();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return latest.get().newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
    return latest.get().newEngine(allocator, host, port);
  }

  @Override
  public SSLSessionContext sessionContext() {
    return latest.get().sessionContext();
  }
}
