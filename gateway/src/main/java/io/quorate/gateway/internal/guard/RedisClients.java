package io.quorate.gateway.internal.guard;

import io.quorate.gateway.internal.http.ClientTls;
import io.quorate.gateway.internal.http.TlsIdentity;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.SslOptions;
import redis.clients.jedis.SslVerifyMode;
import redis.clients.jedis.UnifiedJedis;

/** Builds the Jedis client for a single server, a cluster, or a primary that sentinels monitor. */
final class RedisClients {
  private static final int CONNECTIONS_MAX = 32;

  /** Enough to follow a slot that has moved. */
  private static final int CLUSTER_ATTEMPTS = 2;

  private static final Duration TOPOLOGY_REFRESH = Duration.ofSeconds(5);

  /** Jedis parses the key stores for each connection, which is much slower with PKCS #12. */
  private static final String STORE_TYPE = "JKS";

  /** The format requires a password, although these stores never leave the memory. */
  private static final String STORE_PASSWORD = "in-memory";

  private RedisClients() {}

  /** Returns a new client. Only that of a single server can be built while Redis is down. */
  static UnifiedJedis open(RedisAccess access) {
    DefaultJedisClientConfig.Builder ofServers = transport(access).database(access.database());
    access.user().ifPresent(ofServers::user);
    access.password().ifPresent(ofServers::password);
    DefaultJedisClientConfig config = ofServers.build();
    ConnectionPoolConfig pool = new ConnectionPoolConfig();
    pool.setMaxTotal(CONNECTIONS_MAX);
    pool.setMaxIdle(CONNECTIONS_MAX);
    pool.setMaxWait(access.timeout());
    pool.setJmxEnabled(false);
    List<HostAndPort> nodes =
        access.nodes().stream()
            .map(each -> new HostAndPort(each.getHostString(), each.getPort()))
            .toList();
    if (access.isCluster()) {
      return RedisClusterClient.builder()
          .nodes(Set.copyOf(nodes))
          .maxAttempts(CLUSTER_ATTEMPTS)
          .maxTotalRetriesDuration(access.timeout())
          .topologyRefreshPeriod(TOPOLOGY_REFRESH)
          .clientConfig(config)
          .poolConfig(pool)
          .build();
    }
    if (access.sentinel().isPresent()) {
      DefaultJedisClientConfig.Builder ofSentinels = transport(access);
      access.sentinelPassword().ifPresent(ofSentinels::password);
      return RedisSentinelClient.builder()
          .masterName(access.sentinel().get())
          .sentinels(new LinkedHashSet<>(nodes))
          .sentinelClientConfig(ofSentinels.build())
          .clientConfig(config)
          .poolConfig(pool)
          .build();
    }
    return RedisClient.builder()
        .hostAndPort(nodes.getFirst())
        .clientConfig(config)
        .poolConfig(pool)
        .build();
  }

  private static DefaultJedisClientConfig.Builder transport(RedisAccess access) {
    DefaultJedisClientConfig.Builder config =
        DefaultJedisClientConfig.builder()
            .serverDefaultProtocol()
            .timeoutMillis((int) access.timeout().toMillis());
    access.tls().map(RedisClients::sslOptions).ifPresent(config::sslOptions);
    return config;
  }

  private static SslOptions sslOptions(ClientTls tls) {
    SslOptions.Builder options = SslOptions.builder().sslVerifyMode(SslVerifyMode.FULL);
    char[] password = STORE_PASSWORD.toCharArray();
    try {
      if (tls.trusted().isPresent()) {
        KeyStore issuers = emptyStore();
        for (X509Certificate issuer : tls.trusted().get()) {
          issuers.setCertificateEntry("issuer" + issuers.size(), issuer);
        }
        options.trustStoreType(STORE_TYPE).truststore(serialize(issuers), password);
      }
      if (tls.own().isPresent()) {
        TlsIdentity own = tls.own().get();
        KeyStore keys = emptyStore();
        keys.setKeyEntry(
            "gateway", own.key(), password, own.chain().toArray(X509Certificate[]::new));
        options.keyStoreType(STORE_TYPE).keystore(serialize(keys), password);
      }
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot use the certificates of redis.tls: " + e, e);
    }
    return options.build();
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(STORE_TYPE);
    store.load(null, null);
    return store;
  }

  private static SslOptions.Resource serialize(KeyStore store)
      throws IOException, GeneralSecurityException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    store.store(bytes, STORE_PASSWORD.toCharArray());
    return () -> new ByteArrayInputStream(bytes.toByteArray());
  }
}
