package io.quorate.gateway.internal.config;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.netty.handler.ssl.SslContext;
import io.quorate.core.internal.Passwords;
import io.quorate.gateway.internal.http.ClientTls;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import java.nio.file.Files;
import java.nio.file.Path;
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
    String namespace,
    Optional<Path> directory,
    Optional<String> zone) {

  /** Reads a list of members, or a mapping with {@code members} and further settings. */
  static RegistryAccess read(YamlValue value) {
    YamlFields fields =
        value.fieldsOrFirst("members", "tls", "user", "password", "namespace", "directory", "zone");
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
        fields.parse("namespace", defaults::namespace).orElse(defaults).namespace(),
        fields.optional("directory").map(RegistryAccess::directory),
        fields.text("zone"));
  }

  /**
   * Returns a copy with the current content of the certificate files.
   *
   * @throws IllegalArgumentException if one cannot be used
   */
  RegistryAccess load() {
    return new RegistryAccess(
        members, files, files.map(UpstreamTls::load), user, password, namespace, directory, zone);
  }

  RegistryAccess withoutCache() {
    return new RegistryAccess(
        members, files, tls, user, password, namespace, Optional.empty(), zone);
  }

  private static Path directory(YamlValue value) {
    Path path = value.parse(text -> value.path());
    if (Files.exists(path) && !Files.isDirectory(path)) {
      throw value.wrong("a directory");
    }
    return path;
  }

  Registry connect() {
    EtcdAddress address = EtcdAddress.of(members.toArray(String[]::new));
    if (tls.isPresent()) {
      SslContext context = tls.get().context(GrpcSslContexts.forClient());
      address = address.credentials(NettySslContextChannelCredentials.create(context));
    }
    RegistryConfig config = RegistryConfig.defaults().namespace(namespace);
    config = directory.map(config::directory).orElse(config);
    config = zone.map(config::zone).orElse(config);
    return Registry.connect(
        user.isPresent() ? address.user(user.get(), password) : address, config);
  }

  /** Leaves out the password. */
  @Override
  public String toString() {
    return members.stream().map(Passwords::maskUrl).toList().toString();
  }
}
