package io.quorate.gateway.internal.config;

import io.quorate.gateway.internal.http.ClientTls;
import io.quorate.gateway.internal.http.TlsIdentity;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The TLS settings for connections to an upstream.
 *
 * @param trust the issuers of its certificates; by default those that the JDK trusts
 * @param name the name that its certificates must have; by default the target's host
 * @param certificates the gateway's own, for mTLS; given together with {@code key}
 */
record UpstreamTls(
    Optional<Path> trust, Optional<String> name, Optional<Path> certificates, Optional<Path> key) {

  static UpstreamTls read(YamlValue value) {
    return of(value.fields("trust", "name", "certificates", "key"));
  }

  /** Reads the settings for several servers, each of which is verified by its own host name. */
  static UpstreamTls readWithoutName(YamlValue value) {
    return of(value.fields("trust", "certificates", "key"));
  }

  private static UpstreamTls of(YamlFields fields) {
    fields.requireBothOrNone("certificates", "key");
    return new UpstreamTls(
        fields.optional("trust").map(YamlValue::path),
        fields.text("name"),
        fields.optional("certificates").map(YamlValue::path),
        fields.optional("key").map(YamlValue::path));
  }

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if one cannot be used
   */
  ClientTls load() {
    return new ClientTls(
        trust.map(TlsIdentity::certificates),
        name,
        certificates.map(file -> TlsIdentity.read(file, key.orElseThrow())));
  }
}
