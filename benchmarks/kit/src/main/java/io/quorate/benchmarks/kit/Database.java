package io.quorate.benchmarks.kit;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.stream.Stream;

/**
 * A PostgreSQL database that local users can access without a password.
 *
 * @param url the JDBC URL
 * @param user the user name
 * @param serverPids the ids of the main processes whose CPU time counts as the server's: that of
 *     this database's server, and that of a subject's second server
 */
public record Database(String url, String user, List<Long> serverPids) {

  /**
   * The lower bound of a pool's size. Some subjects hold one connection permanently and need more
   * to start.
   */
  public static final int CONNECTIONS_MIN = 8;

  /** The upper bound of a pool's size. */
  public static final int CONNECTIONS_MAX = 64;

  public Database {
    requireNonNull(url, "url");
    requireNonNull(user, "user");
    serverPids = List.copyOf(serverPids);
    if (serverPids.isEmpty() || serverPids.stream().anyMatch(pid -> pid < 1)) {
      throw new IllegalArgumentException("serverPids: " + serverPids + " (expected: ids >= 1)");
    }
  }

  /** Describes a database whose subject uses no other server. */
  public Database(String url, String user, long serverPid) {
    this(url, user, List.of(serverPid));
  }

  /** Returns this database, with the CPU time of another one's server counted too. */
  public Database countingServerOf(Database other) {
    return new Database(
        url,
        user,
        Stream.concat(serverPids.stream(), other.serverPids.stream()).distinct().toList());
  }
}
