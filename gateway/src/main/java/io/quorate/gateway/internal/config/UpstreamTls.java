package io.quorate.gateway.internal.config;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.quorate.gateway.internal.http.TlsIdentity;
import io.quorate.gateway.internal.proxy.ClientTls;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;

/**
 * The TLS settings for connections to an upstream.
 *
 * @param trust the issuers of its certificates; by default those that the JDK trusts
 * @param name the name that its certificates must have; by default the target's host
 * @param certificates the gateway's own, for mTLS; given together with {@code key}
 */
record UpstreamTls(
    Optional<Path> trust, Optional<String> name, Optional<Path> certificates, Optional<Path> key) {
  /** The contents of the files. When they change, calls get new connections. */
  record Loaded(
      Optional<List<X509Certificate>> trusted, Optional<String> name, Optional<TlsIdentity> own) {
    NettyChannelBuilder channel(String target) {
      SslContextBuilder context = GrpcSslContexts.forClient();
      trusted.ifPresent(context::trustManager);
      own.ifPresent(identity -> context.keyManager(identity.key(), identity.chain()));
      try {
        NettyChannelBuilder builder =
            NettyChannelBuilder.forTarget(target).sslContext(context.build());
        name.ifPresent(builder::overrideAuthority);
        return builder;
      } catch (SSLException e) {
        throw new IllegalArgumentException("tls: " + e.getMessage(), e);
      }
    }
  }

  static UpstreamTls read(YamlValue value) {
    Map<String, YamlValue> fields = value.fields("trust", "name", "certificates", "key");
    if (fields.containsKey("certificates") != fields.containsKey("key")) {
      throw value.problem("certificates or key alone", "both or none");
    }
    return new UpstreamTls(
        Optional.ofNullable(fields.get("trust")).map(YamlValue::path),
        Optional.ofNullable(fields.get("name")).map(YamlValue::text),
        Optional.ofNullable(fields.get("certificates")).map(YamlValue::path),
        Optional.ofNullable(fields.get("key")).map(YamlValue::path));
  }

  /** Reads the files for an HTTP route, like {@link #load}. */
  ClientTls loadForHttp() {
    Loaded loaded = load();
    return new ClientTls(loaded.trusted, name, loaded.own);
  }

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if one cannot be used
   */
  Loaded load() {
    return new Loaded(
        trust.map(TlsIdentity::certificates),
        name,
        certificates.map(file -> TlsIdentity.read(file, key.orElseThrow())));
  }
}
