package io.quorate.gateway.internal.guard;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The Redis that holds the rate limits of all replicas.
 *
 * @param nodes one server, or some nodes of a cluster
 * @param prefix begins every key
 * @param timeout for connecting, and for each response
 */
public record RedisAccess(
    List<InetSocketAddress> nodes,
    boolean isCluster,
    boolean isEncrypted,
    int database,
    Optional<String> user,
    Optional<String> password,
    String prefix,
    Duration timeout) {
  /** Leaves out the password. */
  @Override
  public String toString() {
    return nodes.toString();
  }
}
