package io.quorate.gateway.internal.config;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.netty.handler.ssl.SslContext;
import io.quorate.core.internal.Passwords;
import io.quorate.gateway.internal.http.ClientTls;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import java.util.List;
import java.util.Optional;

/**
 * How the gateway connects to the registry.
 *
 * @param members the client URLs of etcd
 * @param tls the content of the certificate files; when it changes, so does the connection
 * @param files where that content comes from
 */
record RegistryAccess(
    List<String> members,
    Optional<UpstreamTls> files,
    Optional<ClientTls> tls,
    Optional<String> user,
    String password,
    String namespace) {

  /** Reads a list of members, or a mapping with {@code members} and further settings. */
  static RegistryAccess read(YamlValue value) {
    YamlFields fields = value.fieldsOrFirst("members", "tls", "user", "password", "namespace");
    fields.requireBothOrNone("user", "password");
    List<YamlValue> members = fields.required("members").items();
    Optional<UpstreamTls> files = fields.optional("tls").map(UpstreamTls::read);
    if (files.flatMap(UpstreamTls::name).isPresent()) {
      throw fields
          .required("tls")
          .problem("a name", "trust, certificates and key; the members' hosts are verified");
    }
    for (YamlValue member : members) {
      if (files.isPresent() && !member.text().startsWith("https://")) {
        throw member.wrong("https://HOST:PORT, because tls is set");
      }
    }
    RegistryConfig defaults = RegistryConfig.defaults();
    return new RegistryAccess(
        members.stream().map(YamlValue::text).toList(),
        files,
        Optional.empty(),
        fields.text("user"),
        fields.text("password").orElse(""),
        fields.parse("namespace", defaults::namespace).orElse(defaults).namespace());
  }

  /**
   * Returns a copy with the current content of the certificate files.
   *
   * @throws IllegalArgumentException if one cannot be used
   */
  RegistryAccess load() {
    return new RegistryAccess(
        members, files, files.map(UpstreamTls::load), user, password, namespace);
  }

  Registry connect() {
    EtcdAddress address = EtcdAddress.of(members.toArray(String[]::new));
    if (tls.isPresent()) {
      SslContext context = tls.get().context(GrpcSslContexts.forClient());
      address = address.credentials(NettySslContextChannelCredentials.create(context));
    }
    return Registry.connect(
        user.isPresent() ? address.user(user.get(), password) : address,
        RegistryConfig.defaults().namespace(namespace));
  }

  /** Leaves out the password. */
  @Override
  public String toString() {
    return members.stream().map(Passwords::maskUrl).toList().toString();
  }
}
