package io.quorate.raft.operator;

import io.quorate.raft.transport.grpc.PeerAddress;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives the health of a group from the reports of its nodes. Performs no I/O.
 *
 * @param self the node that collected the reports, which include its own
 * @param answers the report of each node that responded, by id
 * @param failures the error for each node that did not respond, by id
 */
record GroupDiagnosis(
    String self,
    Map<String, NodeReport> answers,
    Map<String, String> failures,
    Map<String, HealthNote> notes) {
  static final String FOREIGN =
      "has the history of another group, and is refused: decide which history to keep; on the nodes"
          + " of the other, delete the group's data and join with Membership.NONE";

  private static final long SLOW_DISK_MILLIS = 1_000;
  private static final long LAG_MAX = 10_000;
  private static final long FREE_BYTES_MIN = 256 << 20;

  /**
   * Returns the most authoritative report, preferring a leader, then the highest term, then the
   * longest log.
   */
  NodeReport best() {
    return Collections.max(
        answers.values(),
        Comparator.comparing(NodeReport::leads)
            .thenComparingLong(NodeReport::term)
            .thenComparingLong(NodeReport::lastIndex));
  }

  /**
   * Returns whether a node responded or is in contact with the leader. The latter covers nodes
   * without an operator service.
   */
  private boolean isReachable(String id) {
    return answers.containsKey(id) || (best().leads() && !isSilent(id));
  }

  private boolean isSilent(String id) {
    NodeReport best = best();
    return best.leads()
        && !best.id().equals(id)
        && best.followers().getOrDefault(id, NodeReport.SILENT).equals(NodeReport.SILENT);
  }

  /**
   * Returns whether a member responded although the leader still considers it inactive, as happens
   * just after a restart.
   */
  boolean isAnyReturning() {
    return best().members().keySet().stream()
        .anyMatch(id -> answers.containsKey(id) && isSilent(id));
  }

  /** Returns whether a node is known to be able to acknowledge new commands. */
  boolean isHealthy(String id) {
    NodeReport node = answers.get(id);
    return node != null
        && node.stopped() == null
        && !node.inDoubt()
        && node.hasRoom()
        && node.diskWaitMillis() < SLOW_DISK_MILLIS
        && !isSilent(id);
  }

  /**
   * Returns how many more of these voters may fail; negative if the healthy ones are not a
   * majority.
   */
  int failuresTolerated(Set<String> voters) {
    return (int) voters.stream().filter(this::isHealthy).count() - (voters.size() / 2 + 1);
  }

  GroupReport report(int group, Map<Long, PeerAddress> addresses) {
    NodeReport best = best();
    int failuresTolerated =
        Math.min(
            failuresTolerated(best.voters()),
            best.formerVoters().isEmpty()
                ? Integer.MAX_VALUE
                : failuresTolerated(best.formerVoters()));
    List<String> problems = groupProblems(best, failuresTolerated);
    List<GroupReport.Member> members = new ArrayList<>();
    best.members()
        .forEach((id, kind) -> {
          NodeReport node = answers.get(id);
          PeerAddress address = addresses.get(Long.parseUnsignedLong(id));
          members.add(
              new GroupReport.Member(
                  id,
                  address == null ? null : address.toString(),
                  kind,
                  node == null ? null : Math.max(0, best.commitIndex() - node.appliedIndex()),
                  silence(id).orElse(null),
                  node));
          String problem = node == null ? missingNodeProblem(id) : nodeProblem(node, kind);
          if (problem != null) {
            problems.add("node " + id + " " + problem);
          }
        });
    problems.addAll(identityProblems(best));
    members.sort(Comparator.comparing(member -> new BigInteger(member.id())));
    return new GroupReport(
        group,
        best.leads() ? best.id() : null,
        failuresTolerated,
        List.copyOf(members),
        List.copyOf(problems));
  }

  private Set<String> identityProblems(NodeReport best) {
    Set<String> problems = new TreeSet<>();
    for (String id : answers.keySet()) {
      HealthNote.Peers peers = note(id).peers();
      if (peers != null) {
        peers.refused().stream()
            .map(NodeReport::text)
            .filter(peer -> !best.members().containsKey(peer))
            .forEach(peer -> problems.add("node " + peer + " is not a member, " + FOREIGN));
        peers.awaited().forEach(peer -> problems.add(waiting(id, NodeReport.text(peer))));
      }
    }
    return problems;
  }

  private static String waiting(String node, String peer) {
    return ("node %s is empty, and founds no group beside that of node %s: start that group's other"
            + " voters, and add this node if it is no member. Only if that group's data is"
            + " obsolete, start afresh: stop all nodes, empty all, then start them")
        .formatted(node, peer);
  }

  private Optional<Long> silence(String id) {
    return answers.values().stream()
        .flatMap(node -> Stream.ofNullable(node.silentMillis().get(id)))
        .min(Long::compare);
  }

  private List<String> groupProblems(NodeReport best, int failuresTolerated) {
    List<String> problems = new ArrayList<>();
    Set<String> voters = best.voters();
    if (!best.members().containsKey(self)) {
      problems.add(
          voters.isEmpty()
              ? "node " + self + " is waiting to be added: run add with the address of a member"
              : "node " + self + " is not a member: add it, or stop it or drop the group there");
    }
    List<String> unhealthy = voters.stream().filter(id -> !isHealthy(id)).toList();
    if (!unhealthy.isEmpty()) {
      String how =
          unhealthy.stream().anyMatch(answers::containsKey)
              ? "cannot take writes"
              : "unreachable"
                  + unhealthy.stream()
                      .flatMap(id -> silence(id).stream())
                      .min(Long::compare)
                      .map(millis -> " for " + ReportText.time(millis))
                      .orElse("");
      problems.add(
          "%s of %s voters %s: %s"
              .formatted(unhealthy.size(), voters.size(), how, consequence(failuresTolerated)));
    }
    if (!best.leads() && !voters.isEmpty()) {
      problems.add(
          failuresTolerated < 0
              ? "no leader: start the voters that are missing; if the addresses shown are outdated,"
                  + " configure the new ones and delete addresses.json on all nodes; if their"
                  + " disks are lost for good, see ./quorate raft recover --help"
              : "no leader is responding: if this lasts more than a few seconds, check that all"
                  + " nodes can reach each other");
    }
    if (!best.formerVoters().isEmpty()) {
      problems.add(
          "a membership change is in progress: it needs a majority of "
              + best.formerVoters()
              + " and a majority of "
              + voters);
    }
    return problems;
  }

  private static String consequence(int failuresTolerated) {
    if (failuresTolerated < 0) {
      return "the others do not form a majority";
    }
    return failuresTolerated == 0
        ? "the next failure stops this group"
        : failuresTolerated + " more may fail";
  }

  private HealthNote note(String id) {
    return notes.getOrDefault(id, HealthNote.NONE);
  }

  private String missingNodeProblem(String id) {
    if (note(id).isForeignTo(note(self))) {
      return FOREIGN;
    }
    return "does not answer (%s): %s"
        .formatted(
            failures.getOrDefault(id, "not asked"),
            isReachable(id)
                ? "the leader has just heard from it; check its operator service and its address"
                : "start it, or remove it and add another");
  }

  private @Nullable String nodeProblem(NodeReport node, String kind) {
    long behind = best().commitIndex() - node.lastIndex();
    if (node.stopped() != null) {
      return "has stopped (" + node.stopped() + "): correct the cause and restart it";
    }
    if (!node.hasRoom()) {
      return "has a full disk: free space, and it resumes automatically";
    }
    if (node.diskWaitMillis() >= SLOW_DISK_MILLIS) {
      return "has waited "
          + ReportText.time(node.diskWaitMillis())
          + " for its disk: check the disk, or replace the node";
    }
    if (note(node.id()).stallMillis() > 0) {
      return "has a state machine that has made no progress for "
          + ReportText.time(note(node.id()).stallMillis())
          + ": see the stack in its raft.machine.stalled warning, or restart it";
    }
    if (isSilent(node.id())) {
      return "is running, but the leader receives no messages from it: check addresses, firewall"
          + " and certificates in both directions";
    }
    if ("snapshot".equals(best().followers().get(node.id()))) {
      return "is receiving a snapshot: wait, unless the leader logs raft.snapshot.failed";
    }
    if (kind.equals(NodeReport.JOINING)) {
      return "is joining, and votes once it has caught up: wait";
    }
    if (node.inDoubt()) {
      return "may have lost data, and votes once the leader has repaired it: stop no other node";
    }
    if (behind > LAG_MAX) {
      return "lacks " + behind + " entries: wait; if the lag grows, check its disk and network";
    }
    if (node.commitIndex() - node.appliedIndex() > LAG_MAX) {
      return "applies commands more slowly than they arrive: check its state machine";
    }
    if (note(node.id()).isBehind()) {
      return "is restoring or applying a backlog, and leads only if no other node can: wait";
    }
    return node.freeBytes() >= 0 && node.freeBytes() < FREE_BYTES_MIN
        ? "has only " + ReportText.size(node.freeBytes()) + " of disk left: free space"
        : null;
  }
}
