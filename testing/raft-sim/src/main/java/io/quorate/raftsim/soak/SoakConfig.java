package io.quorate.raftsim.soak;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Options of a soak test.
 *
 * @param nodes the initial number of nodes, which is also the minimum; 3 or 5
 * @param clients the number of concurrent clients; 1 to 256
 * @param keys the number of registers that they share; 1 to 1000
 * @param lasts the duration of load and faults, without the final checks; 1 s to 24 h
 * @param clientTimeout how long a client waits for an answer; after that the outcome is unknown.
 *     100 ms or more
 * @param seed determines the faults and the clients' operations, but not their timing
 * @param network the implementation of the links between nodes
 * @param directory for the nodes' data and logs, and the history; created if it is missing
 */
public record SoakConfig(
    int nodes,
    int clients,
    int keys,
    Duration lasts,
    Duration clientTimeout,
    long seed,
    Network network,
    Path directory) {

  /** The implementations of the links between nodes. */
  public enum Network {
    /** Namespaces if they can be created, else proxies. */
    AUTO,
    /** Linux network namespaces, in which packets are dropped; needs root. */
    NAMESPACES,
    /** TCP proxies on the loopback address. */
    PROXIES
  }

  public SoakConfig {
    if (nodes != 3 && nodes != 5) {
      throw new IllegalArgumentException("nodes: " + nodes + " (expected: 3 or 5)");
    }
    Require.within("clients", clients, 1, 256);
    Require.within("keys", keys, 1, 1_000);
    Require.within("seconds", lasts.toSeconds(), 1, Duration.ofDays(1).toSeconds());
    Require.within("clientTimeout millis", clientTimeout.toMillis(), 100, Integer.MAX_VALUE);
    requireNonNull(network, "network");
    requireNonNull(directory, "directory");
  }

  /**
   * Returns the default options: 3 nodes, 8 clients, 20 keys, a duration of one minute, a client
   * timeout of 2 s and {@link Network#AUTO}.
   */
  public static SoakConfig of(long seed, Path directory) {
    return new SoakConfig(
        3, 8, 20, Duration.ofMinutes(1), Duration.ofSeconds(2), seed, Network.AUTO, directory);
  }

  /** Returns a copy with the given initial number of nodes, 3 or 5. */
  public SoakConfig nodes(int number) {
    return new SoakConfig(number, clients, keys, lasts, clientTimeout, seed, network, directory);
  }

  /** Returns a copy with the given number of clients, from 1 to 256. */
  public SoakConfig clients(int number) {
    return new SoakConfig(nodes, number, keys, lasts, clientTimeout, seed, network, directory);
  }

  /** Returns a copy with the given duration, from 1 s to 24 h. */
  public SoakConfig lasts(Duration time) {
    return new SoakConfig(nodes, clients, keys, time, clientTimeout, seed, network, directory);
  }

  /** Returns a copy with the given network implementation. */
  public SoakConfig network(Network links) {
    return new SoakConfig(nodes, clients, keys, lasts, clientTimeout, seed, links, directory);
  }
}
