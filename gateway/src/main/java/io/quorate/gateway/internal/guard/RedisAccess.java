package io.quorate.gateway.internal.guard;

import io.quorate.gateway.internal.http.ClientTls;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The Redis that holds the rate limits of all replicas.
 *
 * @param nodes one server, some nodes of a cluster, or the sentinels
 * @param sentinel the name under which the sentinels monitor the primary
 * @param tls for all servers, including sentinels; empty for plain text
 * @param prefix begins every key
 * @param timeout for connecting, and for each response
 */
public record RedisAccess(
    List<InetSocketAddress> nodes,
    boolean isCluster,
    Optional<String> sentinel,
    Optional<String> sentinelPassword,
    Optional<ClientTls> tls,
    int database,
    Optional<String> user,
    Optional<String> password,
    String prefix,
    Duration timeout) {
  /** Leaves out the passwords. */
  @Override
  public String toString() {
    return nodes.toString();
  }
}
