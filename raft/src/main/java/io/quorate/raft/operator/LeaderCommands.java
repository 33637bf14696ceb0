package io.quorate.raft.operator;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.RaftNode;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.operator.OperatorException.Reason;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operator commands that change the membership or transfer leadership. They are forwarded to
 * the leader, which validates and executes them.
 */
final class LeaderCommands {
  /**
   * How long to retry while there is no leader. It outlasts an election, but lets a command fail
   * before its full timeout if the quorum is lost.
   */
  private static final Duration LEADER_WAIT = Duration.ofSeconds(15);

  private final Nodes nodes;

  /**
   * The groups with a removal in progress. Removals are serialized, because two that each pass the
   * quorum check could together lose the quorum.
   */
  private final Set<Integer> removing = ConcurrentHashMap.newKeySet();

  LeaderCommands(Nodes nodes) {
    this.nodes = nodes;
  }

  String run(Request request, TimeLimit time) {
    return request.recipient() == null
        ? repeat(() -> attempt(request, time), time, () -> TimeLimit.of(LEADER_WAIT))
        : attempt(request, time);
  }

  /**
   * Retries an attempt that had no effect because the leader or the membership was changing.
   *
   * @param leaderWait supplies the retry deadline. It starts at the first failure, because the
   *     first attempt may itself have waited for slow nodes
   */
  static String repeat(Supplier<String> attempt, TimeLimit time, Supplier<TimeLimit> leaderWait) {
    TimeLimit retryDeadline = null;
    while (true) {
      try {
        return attempt.get();
      } catch (OperatorException e) {
        if (retryDeadline == null) {
          retryDeadline = leaderWait.get();
        }
        if (e.reason() != Reason.UNAVAILABLE || !time.pause() || !retryDeadline.pause()) {
          throw e;
        }
      }
    }
  }

  private String attempt(Request request, TimeLimit time) {
    long leader = nodes.node(request.group()).role().leader();
    if (leader == nodes.self()) {
      return switch (request.command()) {
        case ADD, ADD_LEARNER -> add(request, time);
        case PROMOTE -> promote(request, time);
        case REMOVE -> removeExclusively(request, time);
        default -> transfer(request, time);
      };
    }
    if (leader == 0 || request.recipient() != null) {
      throw new OperatorException(
          Reason.UNAVAILABLE,
          "group " + request.group() + " has no leader that this node can reach: see status");
    }
    return nodes.call(leader, nodes.addresses().all().get(leader), request, time.left()).text();
  }

  private static String id(Request request) {
    return NodeReport.text(NodeIds.requireNode(request.node()));
  }

  private void change(Request request, MembershipChange change, TimeLimit time) {
    time.await(
        nodes.node(request.group()).changeMembership(List.of(change)),
        "the change is not committed yet: see status");
  }

  private String add(Request request, TimeLimit time) {
    String id = id(request);
    PeerAddress address = PeerAddress.parse(String.valueOf(request.address()));
    Map<String, String> members = nodes.own(request.group()).members();
    nodes
        .addresses()
        .all()
        .forEach((other, otherAddress) -> {
          if (other != request.node()
              && otherAddress.equals(address)
              && members.containsKey(NodeReport.text(other))) {
            throw new OperatorException(
                Reason.REFUSED,
                ("address %s already belongs to node %s; use another address, or remove"
                        + " that node first")
                    .formatted(address, NodeReport.text(other)));
          }
        });
    String probeFailure = probeFailure(request, address, members.containsKey(id));
    nodes.addresses().put(request.node(), address);
    nodes.sendAddresses(
        Stream.concat(members.keySet().stream(), Stream.of(id)).distinct().toList());
    boolean isLearner = request.command() == Request.Command.ADD_LEARNER;
    if (!members.containsKey(id)) {
      change(
          request,
          isLearner
              ? new MembershipChange.AddLearner(request.node())
              : new MembershipChange.Join(request.node()),
          time);
    } else if (!NodeReport.JOINING.equals(members.get(id))) {
      return "node %s is a %s, at %s".formatted(id, members.get(id), address);
    }
    if (probeFailure != null) {
      return "node %s is added, but does not answer (%s): start it; until then it has no vote"
          .formatted(id, probeFailure);
    }
    return isLearner ? "node " + id + " is a learner" : awaitPromotion(request, time);
  }

  /**
   * Probes the node at an address, and rejects the command if the wrong node responds or adding it
   * would be unsafe.
   *
   * @return the error if the node is unreachable; {@code null} if it responds
   */
  private @Nullable String probeFailure(Request request, PeerAddress address, boolean isMember) {
    NodeReport remote;
    try {
      remote = nodes.report(request.group(), request.node(), address);
    } catch (OperatorException e) {
      if (e.reason() == Reason.REFUSED) {
        throw e;
      }
      if (isMember && !address.equals(nodes.addresses().all().get(request.node()))) {
        throw new OperatorException(
            Reason.UNSAFE,
            "node %s is a member, and does not answer at its new address (%s): start it there first"
                .formatted(id(request), e.getMessage()));
      }
      return e.getMessage();
    }
    if (!isMember && remote.lastIndex() > 0) {
      throw new OperatorException(
          Reason.UNSAFE,
          "node %s already has entries for group %s, which may belong to a different group with that id: drop the group there, or start the node on an empty directory, without members"
              .formatted(id(request), request.group()));
    }
    return null;
  }

  private String awaitPromotion(Request request, TimeLimit time) {
    time.until(
        () -> {
          NodeReport own = nodes.own(request.group());
          return own.voters().contains(id(request)) && own.formerVoters().isEmpty();
        },
        "node "
            + id(request)
            + " is still catching up, and will become a voter automatically: see status");
    return "node " + id(request) + " is a voter";
  }

  private static String kind(GroupDiagnosis survey, String id) {
    String kind = survey.best().members().get(id);
    if (kind == null) {
      throw new OperatorException(
          Reason.REFUSED,
          "node: %s is not a member (expected: one of %s)"
              .formatted(id, survey.best().members().keySet()));
    }
    return kind;
  }

  private String promote(Request request, TimeLimit time) {
    String id = id(request);
    GroupDiagnosis survey =
        nodes.survey(request.group(), time, now -> !now.failures().containsKey(id));
    if (kind(survey, id).equals(NodeReport.LEARNER)) {
      if (!survey.answers().containsKey(id)) {
        throw new OperatorException(
            Reason.UNSAFE,
            "node %s does not answer (%s): start it first"
                .formatted(id, survey.failures().get(id)));
      }
      change(request, new MembershipChange.Join(request.node()), time);
    }
    return awaitPromotion(request, time);
  }

  private String removeExclusively(Request request, TimeLimit time) {
    if (!removing.add(request.group())) {
      throw new OperatorException(Reason.UNAVAILABLE, "another node is being removed");
    }
    try {
      return remove(request, time);
    } finally {
      removing.remove(request.group());
    }
  }

  private String remove(Request request, TimeLimit time) {
    String id = id(request);
    GroupDiagnosis survey =
        nodes.survey(
            request.group(),
            time,
            now -> request.acceptsRisk() || now.failuresTolerated(others(now, id)) >= 0);
    if (kind(survey, id).equals(NodeReport.VOTER)) {
      Set<String> rest = others(survey, id);
      if (rest.isEmpty()) {
        throw new OperatorException(
            Reason.REFUSED,
            "node " + id + " is the last voter; add another one first, or drop the group");
      }
      if (survey.failuresTolerated(rest) < 0 && !request.acceptsRisk()) {
        throw new OperatorException(
            Reason.UNSAFE,
            "without node %s, only %s of the voters %s work, which is no majority: repair or remove the others first, or use --risk-losing-quorum"
                .formatted(id, rest.stream().filter(survey::isHealthy).toList(), rest));
      }
    }
    change(request, new MembershipChange.Remove(request.node()), time);
    return "node " + id + " is removed: stop it, or drop the group there";
  }

  private static Set<String> others(GroupDiagnosis survey, String id) {
    Set<String> voters = survey.best().voters();
    voters.remove(id);
    return voters;
  }

  private static List<String> successors(GroupDiagnosis survey) {
    return others(survey, survey.self()).stream().filter(survey::isHealthy).toList();
  }

  private static boolean hasSuccessor(GroupDiagnosis survey, Request request) {
    List<String> candidates = successors(survey);
    return request.node() == 0 ? !candidates.isEmpty() : candidates.contains(id(request));
  }

  private String transfer(Request request, TimeLimit time) {
    RaftNode node = nodes.node(request.group());
    if (request.node() != nodes.self()) {
      GroupDiagnosis survey =
          nodes.survey(request.group(), time, now -> hasSuccessor(now, request));
      List<String> candidates = successors(survey);
      if (!hasSuccessor(survey, request)) {
        throw new OperatorException(
            Reason.REFUSED,
            "node: %s (expected: another healthy voter, one of %s)"
                .formatted(request.node() == 0 ? "any" : id(request), candidates));
      }
      String to =
          request.node() == 0
              ? Collections.max(
                  candidates,
                  Comparator.comparingLong(
                      id -> requireNonNull(survey.answers().get(id)).lastIndex()))
              : id(request);
      time.await(
          node.transferLeadership(Long.parseUnsignedLong(to)),
          "no other node leads yet: see status");
    }
    return "node " + NodeReport.text(awaitLeader(() -> node.role().leader(), time)) + " leads";
  }

  /**
   * Waits for the id of the new leader, which a node that has stepped down learns only from that
   * leader's first message.
   */
  static long awaitLeader(LongSupplier known, TimeLimit time) {
    AtomicLong leader = new AtomicLong();
    time.until(
        () -> leader.updateAndGet(none -> known.getAsLong()) != 0,
        "no other node leads yet: see status");
    return leader.get();
  }
}
