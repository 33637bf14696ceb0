package io.quorate.raftsim.soak;

import io.quorate.raftsim.internal.soak.node.SoakNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Queries and changes the membership of the group. Thread-safe. */
final class Members {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String[] NO_RESPONSE = {"unknown"};

  /** A node's view of the membership. */
  private record View(
      boolean isLeader, boolean mayLackEntries, boolean isJoint, String voters, String learners) {
    /** Parses the response to {@code members}; returns empty if the request has failed. */
    static Optional<View> parse(String[] fields) {
      if (!fields[0].equals("members")) {
        return Optional.empty();
      }
      boolean isLeader = fields[1].equals("LEADER");
      boolean mayLackEntries = Boolean.parseBoolean(fields[2]);
      boolean isJoint = Boolean.parseBoolean(fields[3]);
      return Optional.of(new View(isLeader, mayLackEntries, isJoint, fields[4], fields[5]));
    }

    boolean hasVoter(long node) {
      return List.of(voters.split(",")).contains(Long.toString(node));
    }

    boolean hasConvergedOn(String ids) {
      return !mayLackEntries && !isJoint && voters.equals(ids) && learners.equals(SoakNode.NOBODY);
    }
  }

  private final ClientEndpoints endpoints;
  private final ClusterMonitor monitor;

  Members(ClientEndpoints endpoints, ClusterMonitor monitor) {
    this.endpoints = endpoints;
    this.monitor = monitor;
  }

  private String[] request(long node, String line) {
    Path socketPath = endpoints.socketPath(node);
    if (socketPath == null) {
      return NO_RESPONSE;
    }
    try (NodeConnection connection = new NodeConnection(socketPath, TIMEOUT)) {
      return connection.request(line);
    } catch (IOException e) {
      return NO_RESPONSE;
    }
  }

  /**
   * Requests a change from the leader, once.
   *
   * @param change {@code join NODE} or {@code remove NODE}
   * @return whether the change is committed: now, or by an earlier request whose response was lost
   */
  boolean tryChange(String change) {
    String[] response = request(monitor.leader(), change);
    return response[0].equals("done")
        || (response[0].equals("refused") && response[1].equals("BAD_CHANGE"));
  }

  /** Whether a node is a voter according to the leader, and the group is not in joint consensus. */
  boolean isVoter(long node) {
    return View.parse(request(monitor.leader(), "members"))
        .filter(view -> view.isLeader() && !view.isJoint() && view.hasVoter(node))
        .isPresent();
  }

  /** Whether a node reports that its log is complete. */
  boolean hasCompleteLog(long node) {
    return View.parse(request(node, "members")).filter(view -> !view.mayLackEntries()).isPresent();
  }

  /** Adds a finding for each node whose membership differs from the set of running nodes. */
  void requireAgreement(Findings findings) {
    Collection<Long> nodes = endpoints.nodeIds();
    String all = nodes.stream().map(node -> "" + node).collect(Collectors.joining(","));
    for (long node : nodes) {
      String[] response = request(node, "members");
      if (View.parse(response).filter(view -> view.hasConvergedOn(all)).isEmpty()) {
        findings.add(
            "node %d reports the membership '%s', but the running nodes are %s"
                .formatted(node, String.join(" ", response), all));
      }
    }
  }
}
