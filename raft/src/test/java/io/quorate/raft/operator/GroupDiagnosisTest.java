package io.quorate.raft.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class GroupDiagnosisTest {
  private static final Map<String, String> MEMBERS =
      Map.of("1", NodeReport.VOTER, "2", NodeReport.VOTER);
  private static final NodeReport FOLLOWER = report("2", "follower", Map.of());

  private static NodeReport report(String id, String role, Map<String, String> followers) {
    return new NodeReport(
        id, role, 1, "1", 1, 1, 1, 0, -1, true, 0, false, null, MEMBERS, Set.of(), Map.of(),
        followers);
  }

  private static GroupDiagnosis survey(String followerAtLeader, boolean answers) {
    NodeReport leader = report("1", "leader", Map.of("2", followerAtLeader));
    return answers
        ? new GroupDiagnosis("1", Map.of("1", leader, "2", FOLLOWER), Map.of(), Map.of())
        : new GroupDiagnosis("1", Map.of("1", leader), Map.of("2", "connection refused"), Map.of());
  }

  @Test
  void a_node_is_returning_if_it_responds_but_the_leader_considers_it_inactive() {
    assertThat(survey(NodeReport.SILENT, true).isAnyReturning()).isTrue();
    assertThat(survey(NodeReport.SILENT, false).isAnyReturning()).isFalse();
    assertThat(survey("replicate", true).isAnyReturning()).isFalse();
  }
}
