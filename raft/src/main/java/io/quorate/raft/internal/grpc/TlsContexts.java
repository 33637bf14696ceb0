package io.quorate.raft.internal.grpc;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.quorate.core.internal.KeyPairs;
import io.quorate.raft.transport.grpc.GrpcTls;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Converts {@link GrpcTls} to Netty's TLS contexts, which use the JDK's TLS. */
public final class TlsContexts {
  record Identity(List<X509Certificate> chain, PrivateKey key) {}

  private record ServerContext(
      Identity identity, X509TrustManager authorities, SslContext context) {}

  private final GrpcTls tls;
  private final ReloadedPem<Identity> identity;
  private final ReloadedPem<X509TrustManager> authorities;
  private volatile @Nullable ServerContext server;

  /**
   * @throws IOException if a file cannot be read
   * @throws GeneralSecurityException if a file has invalid contents
   */
  TlsContexts(GrpcTls tls) throws IOException, GeneralSecurityException {
    this.tls = tls;
    identity =
        new ReloadedPem<>(List.of(tls.certificateChain(), tls.privateKey()), TlsContexts::identity);
    authorities = new ReloadedPem<>(List.of(tls.trust()), files -> authorities(files.getFirst()));
  }

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if one is missing or invalid
   */
  public static TlsContexts of(GrpcTls files) {
    try {
      return new TlsContexts(files);
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "tls: %s (expected: readable PEM files with a matching key and certificate): %s"
              .formatted(files, e),
          e);
    }
  }

  private static Identity identity(List<? extends InputStream> files)
      throws IOException, GeneralSecurityException {
    Identity read = ReloadingSslContext.identity(files.get(0), files.get(1));
    KeyPairs.requirePair(read.key, read.chain.getFirst().getPublicKey());
    return read;
  }

  X509Certificate certificate() {
    return identity.get().chain.getFirst();
  }

  private static X509TrustManager authorities(InputStream pem)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (Certificate each : ReloadingSslContext.certificates(pem)) {
      store.setCertificateEntry("authority-" + store.size(), each);
    }

    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    for (TrustManager manager : factory.getTrustManagers()) {
      if (manager instanceof X509TrustManager x509) {
        return x509;
      }
    }
    throw new GeneralSecurityException(
        "no X.509 trust manager is available; check the JVM's security providers");
  }

  /** Returns a server's context, which follows changes of the files. */
  public SslContext server() {
    return new ReloadingSslContext(this::latestServer);
  }

  /**
   * Returns the server context, and rebuilds it if the key or the certificates have changed. A new
   * context cannot resume the TLS sessions of the old one, so a client that is no longer trusted
   * cannot bypass verification.
   */
  private SslContext latestServer() {
    Identity own = identity.get();
    X509TrustManager trusted = authorities.get();
    ServerContext latest = server;
    if (latest == null || !latest.identity.equals(own) || !latest.authorities.equals(trusted)) {
      SslContextBuilder builder =
          SslContextBuilder.forServer(own.key, own.chain)
              .trustManager(trusted)
              .clientAuth(tls.mutual() ? ClientAuth.REQUIRE : ClientAuth.NONE);
      try {
        latest =
            new ServerContext(
                own, trusted, GrpcSslContexts.configure(builder, SslProvider.JDK).build());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      server = latest;
    }
    return latest.context;
  }

  /** Returns a client context that accepts only a server whose certificate has the given name. */
  SslContext client(String nodeName) throws IOException {
    SslContextBuilder builder =
        SslContextBuilder.forClient().trustManager(new NodeTrust(authorities.get(), nodeName));
    if (tls.mutual()) {
      Identity own = identity.get();
      builder.keyManager(own.key, own.chain);
    }
    return GrpcSslContexts.configure(builder, SslProvider.JDK).build();
  }
}
