package io.quorate.registry.spring;

import io.quorate.core.internal.Passwords;
import io.quorate.core.internal.Require;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.RegistryConfig;
import io.quorate.registry.internal.PemCredentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties with the prefix {@code quorate.registry}.
 *
 * @param enabled Whether to connect to etcd at all, which tests may not want.
 * @param etcd URLs of etcd's members, such as http://10.0.0.1:2379.
 * @param user Name of an etcd user.
 * @param password Password of the user.
 * @param cacert PEM file with the authorities of etcd's certificates, for TLS.
 * @param cert PEM file with this application's certificate, for mutual TLS.
 * @param key PEM file with the certificate's private key, in PKCS #8.
 * @param namespace Prefix of all keys in etcd.
 * @param ttl Time to live of the lease, for which a killed instance stays visible; 2s to 1h.
 * @param zone Availability zone of this process.
 * @param directory Disk cache of discovered instances, for a start during an etcd outage.
 * @param config Name of a configuration in the registry to add as a property source.
 * @param register Whether to register the web server of this application.
 * @param service Service name to register, spring.application.name by default.
 * @param host Name or address that other machines can reach, detected by default.
 * @param metadata Metadata by which clients can select instances.
 * @param weight Traffic weight relative to other instances, 0 to 10000.
 * @param drain Longest wait at shutdown for clients to move away.
 */
@ConfigurationProperties("quorate.registry")
record RegistryProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue List<String> etcd,
    @Nullable String user,
    @Nullable String password,
    @Nullable Path cacert,
    @Nullable Path cert,
    @Nullable Path key,
    @DefaultValue("quorate") String namespace,
    @DefaultValue("10s") Duration ttl,
    @Nullable String zone,
    @Nullable Path directory,
    @Nullable String config,
    @DefaultValue("true") boolean register,
    @Nullable String service,
    @Nullable String host,
    @DefaultValue Map<String, String> metadata,
    @DefaultValue("100") int weight,
    @DefaultValue("15s") Duration drain) {

  /**
   * Validates all values eagerly, so that an invalid one fails the startup and not a later call.
   */
  RegistryProperties {
    if ((user == null) != (password == null)) {
      throw new IllegalArgumentException(
          "%s: none (expected: user and password, or neither)"
              .formatted(user == null ? "user" : "password"));
    }
    Require.notNegative("drain", drain);
    if (!etcd.isEmpty()) {
      EtcdAddress.of(etcd.toArray(String[]::new));
    }
    RegistryConfig.defaults().namespace(namespace).ttl(ttl);
    Instance.of(service == null ? "any" : service, host == null ? "any" : host).weight(weight);
  }

  EtcdAddress address() {
    if (etcd.isEmpty()) {
      throw new IllegalArgumentException(
          "quorate.registry.etcd: none (expected: URLs such as http://10.0.0.1:2379)");
    }
    EtcdAddress members = EtcdAddress.of(etcd.toArray(String[]::new));
    if (cacert != null || cert != null || key != null) {
      members = members.credentials(PemCredentials.of("quorate.registry.", cacert, cert, key));
    }
    return user == null || password == null ? members : members.user(user, password);
  }

  RegistryConfig toConfig() {
    RegistryConfig result = RegistryConfig.defaults().namespace(namespace).ttl(ttl);
    result = zone == null ? result : result.zone(zone);
    return directory == null ? result : result.directory(directory);
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return "quorate.registry: %s %s".formatted(Passwords.maskUrlsIn(etcd.toString()), toConfig());
  }
}
