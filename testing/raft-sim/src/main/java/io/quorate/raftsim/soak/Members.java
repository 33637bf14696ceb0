package io.quorate.raftsim.soak;

import io.quorate.raftsim.soak.node.SoakNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** Queries and changes the membership of the group. Thread-safe. */
final class Members {
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final String[] NO_ANSWER = {"unknown"};

  private final ClientEndpoints doors;
  private final Watch watch;

  Members(ClientEndpoints doors, Watch watch) {
    this.doors = doors;
    this.watch = watch;
  }

  private String[] ask(long node, String line) {
    Path door = doors.door(node);
    if (door == null) {
      return NO_ANSWER;
    }
    try (NodeConnection connection = new NodeConnection(door, PATIENCE)) {
      return connection.ask(line);
    } catch (IOException e) {
      return NO_ANSWER;
    }
  }

  /**
   * Requests a change from the leader, once.
   *
   * @param change {@code join NODE} or {@code remove NODE}
   * @return whether the change is committed: now, or by an earlier request whose answer was lost
   */
  boolean hasAgreed(String change) {
    String[] words = ask(watch.leader(), change);
    return words[0].equals("done") || (words[0].equals("refused") && words[1].equals("BAD_CHANGE"));
  }

  /** Whether a node is a voter according to the leader, and the group is not in joint consensus. */
  boolean isVoter(long node) {
    String[] words = ask(watch.leader(), "members");
    return words[0].equals("members")
        && words[1].equals("LEADER")
        && words[3].equals("false")
        && List.of(words[4].split(",")).contains(Long.toString(node));
  }

  /** Whether a node reports that its log is complete. */
  boolean isWhole(long node) {
    String[] words = ask(node, "members");
    return words[0].equals("members") && words[2].equals("false");
  }

  /** Adds a finding for each node whose membership differs from the set of running nodes. */
  void requireAgreement(Findings findings) {
    Collection<Long> nodes = doors.numbers();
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
