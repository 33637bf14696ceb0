package io.quorate.gateway.internal.http;

import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/**
 * The TLS settings for an upstream or the registry, with the contents of their files. When those
 * change, requests get new connections.
 *
 * @param trusted the issuers of its certificates; by default those that the JDK trusts
 * @param name the name that its certificates must have; by default the target's
 * @param own the gateway's identity, for mTLS
 */
public record ClientTls(
    Optional<List<X509Certificate>> trusted, Optional<String> name, Optional<TlsIdentity> own) {
  /** The settings of an {@code https} target on a route without {@code tls}. */
  public static final ClientTls DEFAULTS =
      new ClientTls(Optional.empty(), Optional.empty(), Optional.empty());

  /**
   * Completes a builder that has the protocol's settings.
   *
   * @throws IllegalArgumentException if the certificates or the key cannot be used
   */
  public SslContext context(SslContextBuilder builder) {
    trusted.ifPresent(builder::trustManager);
    own.ifPresent(identity -> builder.keyManager(identity.key(), identity.chain()));
    try {
      return new WithServerName(builder.build());
    } catch (SSLException e) {
      throw new IllegalArgumentException("tls: " + e.getMessage(), e);
    }
  }

  /** Sends the server's name as SNI. By itself, the JDK does so only if the name contains a dot. */
  private static final class WithServerName extends DelegatingSslContext {
    WithServerName(SslContext context) {
      super(context);
    }

    @Override
    protected void initEngine(SSLEngine engine) {
      String name = engine.getPeerHost();
      if (name != null && name.matches("(?!-)[A-Za-z0-9-]{1,63}(?<!-)")) {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(name)));
        engine.setSSLParameters(parameters);
      }
    }
  }
}
