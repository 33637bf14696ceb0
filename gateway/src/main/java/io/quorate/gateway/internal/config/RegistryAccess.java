package io.quorate.gateway.internal.config;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.netty.handler.ssl.SslContextBuilder;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;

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
    Optional<UpstreamTls.Loaded> tls,
    Optional<String> user,
    String password,
    String namespace) {

  /** Reads a list of members, or a mapping with {@code members} and further settings. */
  static RegistryAccess read(YamlValue value) {
    Map<String, YamlValue> fields =
        value.isMapping()
            ? value.fields("members", "tls", "user", "password", "namespace")
            : Map.of("members", value);
    if (fields.containsKey("user") != fields.containsKey("password")) {
      throw value.problem("user or password alone", "both or none");
    }
    List<YamlValue> members = value.required(fields, "members").items();
    YamlValue tls = fields.get("tls");
    Optional<UpstreamTls> files = Optional.ofNullable(tls).map(UpstreamTls::read);
    if (tls != null && files.orElseThrow().name().isPresent()) {
      throw tls.problem("a name", "trust, certificates and key; the members' hosts are verified");
    }
    for (YamlValue member : members) {
      if (tls != null && !member.text().startsWith("https://")) {
        throw member.wrong("https://HOST:PORT, because tls is set");
      }
    }
    RegistryConfig defaults = RegistryConfig.defaults();
    return new RegistryAccess(
        members.stream().map(YamlValue::text).toList(),
        files,
        Optional.empty(),
        Optional.ofNullable(fields.get("user")).map(YamlValue::text),
        Optional.ofNullable(fields.get("password")).map(YamlValue::text).orElse(""),
        Optional.ofNullable(fields.get("namespace"))
            .map(each -> each.parse(defaults::namespace))
            .orElse(defaults)
            .namespace());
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
      SslContextBuilder context = GrpcSslContexts.forClient();
      tls.get().trusted().ifPresent(context::trustManager);
      tls.get().own().ifPresent(own -> context.keyManager(own.key(), own.chain()));
      try {
        address = address.credentials(NettySslContextChannelCredentials.create(context.build()));
      } catch (SSLException e) {
        throw new IllegalArgumentException("etcd.tls: " + e.getMessage(), e);
      }
    }
    return Registry.connect(
        user.isPresent() ? address.user(user.get(), password) : address,
        RegistryConfig.defaults().namespace(namespace));
  }

  /** Leaves out the password. */
  @Override
  public String toString() {
    return members.toString();
  }
}
