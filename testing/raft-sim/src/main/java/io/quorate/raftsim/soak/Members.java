package io.quorate.raftsim.soak;

import io.quorate.raftsim.soak.node.SoakNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Queries and changes the membership of the group. Thread-safe.
 *
 * <p>A node responds to the request {@code members} with {@code members ROLE DOUBT JOINT VOTERS
 * LEARNERS}. DOUBT is true if its log may lack acknowledged entries, and JOINT is true during joint
 * consensus.
 */
final class Members {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String[] NO_RESPONSE = {"unknown"};

  private final ClientEndpoints endpoints;
  private final ClusterMonitor monitor;

  Members(ClientEndpoints endpoints, ClusterMonitor monitor) {
    this.endpoints = endpoints;
    this.monitor = monitor;
  }

  private String[] ask(long node, String line) {
    Path socketPath = endpoints.socketPath(node);
    if (socketPath == null) {
      return NO_RESPONSE;
    }
    try (NodeConnection connection = new NodeConnection(socketPath, TIMEOUT)) {
      return connection.ask(line);
    } catch (IOException e) {
      return NO_RESPONSE;
    }
  }

  /**
   * Requests a change from the leader, once.
   *
   * @param change {@code join NODE} or {@code remove NODE}
   * @return whether the change is committed: now, or by an earlier request whose answer was lost
   */
  boolean tryChange(String change) {
    String[] words = ask(monitor.leader(), change);
    return words[0].equals("done") || (words[0].equals("refused") && words[1].equals("BAD_CHANGE"));
  }

  /** Whether a node is a voter according to the leader, and the group is not in joint consensus. */
  boolean isVoter(long node) {
    String[] words = ask(monitor.leader(), "members");
    return words[0].equals("members")
        && words[1].equals("LEADER")
        && words[3].equals("false")
        && List.of(words[4].split(",")).contains(Long.toString(node));
  }

  /** Whether a node reports that its log is complete. */
  boolean hasCompleteLog(long node) {
    String[] words = ask(node, "members");
    return words[0].equals("members") && words[2].equals("false");
  }

  /** Adds a finding for each node whose membership differs from the set of running nodes. */
  void requireAgreement(Findings findings) {
    Collection<Long> nodes = endpoints.nodeIds();
    String all = nodes.stream().map(node -> "" + node).collect(Collectors.joining(","));
    for (long node : nodes) {
      String[] words = ask(node, "members");
      String seen = String.join(" ", words);
      if (!seen.endsWith(" false false " + all + " " + SoakNode.NOBODY)) {
        findings.add("node %d says '%s', and %s are there".formatted(node, seen, all));
      }
    }
  }
}
