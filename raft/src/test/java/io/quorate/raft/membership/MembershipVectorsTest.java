package io.quorate.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.vectors.VectorFile;
import io.quorate.raft.vectors.VectorFile.Case;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the configuration change test vectors of etcd's raft library. */
@Tag("integration")
class MembershipVectorsTest {
  private static final Map<MembershipException.Rule, String> ETCD_ERRORS =
      Map.of(
          MembershipException.Rule.NOT_JOINT, "can't leave a non-joint config",
          MembershipException.Rule.NO_VOTERS_YET, "can't make a zero-voter config joint",
          MembershipException.Rule.NO_VOTERS_LEFT, "removed all voters",
          MembershipException.Rule.TOO_MANY_AT_ONCE,
              "more than one voter changed without entering joint config");

  /** The next index of each member, fixed at the time when it was added. */
  private final Map<Long, Long> next = new TreeMap<>();

  private Membership membership = Membership.NONE;
  private long lastIndex;

  @Test
  void every_vector_produces_the_same_result_as_etcd() {
    int cases = 0;
    for (List<Case> file : VectorFile.inFolder("confchange")) {
      membership = Membership.NONE;
      next.clear();
      lastIndex = 0;
      for (Case each : file) {
        assertThat(output(each)).as(each.toString()).isEqualTo(each.expected());
        lastIndex++;
        cases++;
      }
    }
    assertThat(cases).isEqualTo(58);
  }

  private List<String> output(Case each) {
    try {
      membership =
          switch (each.command()) {
            case "simple" -> membership.simple(changes(each));
            case "enter-joint" ->
                membership.enterJoint(
                    Boolean.parseBoolean(each.arguments().getOrDefault("autoleave", "false")),
                    changes(each));
            case "leave-joint" -> membership.leaveJoint();
            default -> throw new AssertionError(each.toString());
          };
    } catch (MembershipException refused) {
      return List.of(
          refused.rule() == MembershipException.Rule.ALREADY_JOINT
              ? each.command().equals("simple")
                  ? "can't apply simple config change in joint config"
                  : "config is already joint"
              : ETCD_ERRORS.get(refused.rule()));
    }
    next.keySet().removeIf(node -> !membership.members().contains(node));
    for (long node : membership.members().toArray()) {
      next.putIfAbsent(node, Math.max(lastIndex, 1));
    }
    List<String> output = new ArrayList<>(List.of(membership.toString()));
    next.forEach((node, at) ->
        output.add(
            "%d: StateProbe match=0 next=%d%s"
                .formatted(node, at, membership.isLearner(node) ? " learner" : "")));
    return output;
  }

  /**
   * Parses the changes of a case, skipping updates and changes to node 0, which are no-ops in etcd.
   */
  private static List<MembershipChange> changes(Case each) {
    List<MembershipChange> changes = new ArrayList<>();
    for (String word : String.join(" ", each.input()).split("\\s+")) {
      if (word.isEmpty() || word.equals(word.charAt(0) + "0")) {
        continue;
      }
      long node = Long.parseLong(word.substring(1));
      switch (word.charAt(0)) {
        case 'v' -> changes.add(new MembershipChange.AddVoter(node));
        case 'l' -> changes.add(new MembershipChange.AddLearner(node));
        case 'r' -> changes.add(new MembershipChange.Remove(node));
        case 'u' -> {}
        default -> throw new AssertionError(word);
      }
    }
    return changes;
  }
}
