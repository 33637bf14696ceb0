package io.quorate.raft.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.Status;
import io.quorate.raft.vectors.VectorFile.Case;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the interaction scripts of etcd's raft library against the consensus core, and compares two
 * aspects.
 *
 * <p><b>State:</b> the logs, node states and follower progress that a script prints and, after each
 * {@code stabilize}, each node's term, vote, commit index and last applied entry.
 *
 * <p><b>Wire:</b> the messages of each {@code stabilize} and {@code process-ready}, except
 * heartbeats, in order for each pair of nodes.
 *
 * <p>The tables list each script as equal or give the reason for a known deviation. The test fails
 * if a deviation appears or disappears.
 */
@Tag("integration")
class InteractionVectorsTest {
  private static final String EQUAL = "equal";
  private static final String JOINT =
      "every change of voters uses joint consensus, which adds one entry";
  private static final String JOINS =
      "a new voter joins as a learner and is promoted, one entry more";
  private static final String OUT =
      "a configuration takes effect on append, and a removed leader transfers leadership";
  private static final String AUTO = "joint consensus always ends automatically";
  private static final String FORGET = "a node cannot be told to forget its leader";
  private static final String ACKS = "acknowledgements that become due together are sent as one";
  private static final String HELD =
      "no message, not even a heartbeat response, is sent before its term is durable";
  private static final String AS_STATE = "as for state";

  private static final Map<String, String> STATE =
      Map.ofEntries(
          Map.entry("async_storage_writes", EQUAL),
          Map.entry("async_storage_writes_append_aba_race", HELD),
          Map.entry("campaign", EQUAL),
          Map.entry("campaign_learner_must_vote", JOINT),
          Map.entry("checkquorum", EQUAL),
          Map.entry("confchange_disable_validation", "changes are always validated"),
          Map.entry("confchange_v1_add_single", JOINT),
          Map.entry("confchange_v1_remove_leader", OUT),
          Map.entry("confchange_v1_remove_leader_stepdown", OUT),
          Map.entry("confchange_v2_add_double_auto", JOINT),
          Map.entry("confchange_v2_add_double_implicit", JOINS),
          Map.entry("confchange_v2_add_single_auto", JOINT),
          Map.entry("confchange_v2_add_single_explicit", AUTO),
          Map.entry("confchange_v2_replace_leader", AUTO),
          Map.entry("confchange_v2_replace_leader_stepdown", AUTO),
          Map.entry("forget_leader", FORGET),
          Map.entry("forget_leader_prevote_checkquorum", FORGET),
          Map.entry("forget_leader_read_only_lease_based", FORGET),
          Map.entry("heartbeat_resp_recovers_from_probing", EQUAL),
          Map.entry("lagging_commit", EQUAL),
          Map.entry("prevote", EQUAL),
          Map.entry("prevote_checkquorum", EQUAL),
          Map.entry("probe_and_replicate", EQUAL),
          Map.entry("replicate_pause", EQUAL),
          Map.entry("single_node", EQUAL),
          Map.entry("slow_follower_after_compaction", EQUAL),
          Map.entry("snapshot_succeed_via_app_resp", EQUAL),
          Map.entry("snapshot_succeed_via_app_resp_behind", EQUAL));

  /** Omits the scripts whose state deviates, because their messages deviate for the same reason. */
  private static final Map<String, String> WIRE =
      Map.ofEntries(
          Map.entry(
              "async_storage_writes",
              "responses and vote requests are sent once their write is durable"),
          Map.entry("campaign", EQUAL),
          Map.entry("checkquorum", "a stale leader is rejected with a dedicated message type"),
          Map.entry("heartbeat_resp_recovers_from_probing", EQUAL),
          Map.entry("lagging_commit", ACKS),
          Map.entry("prevote", ACKS),
          Map.entry("prevote_checkquorum", EQUAL),
          Map.entry("probe_and_replicate", EQUAL),
          Map.entry("replicate_pause", EQUAL),
          Map.entry("single_node", EQUAL),
          Map.entry("slow_follower_after_compaction", EQUAL),
          Map.entry("snapshot_succeed_via_app_resp", EQUAL),
          Map.entry("snapshot_succeed_via_app_resp_behind", EQUAL));

  /** The differences from etcd, each with its location in the script. */
  private record Differences(List<String> state, List<String> wire) {}

  @Test
  void etcd_scripts_produce_the_same_results_except_for_the_listed_deviations() {
    Map<String, String> state = new TreeMap<>();
    Map<String, String> wire = new TreeMap<>();
    StringBuilder details = new StringBuilder();
    for (List<Case> file : VectorFile.inFolder("interaction")) {
      String name = file.getFirst().where().replaceAll("\\.txt.*", "");
      Differences found = run(file);
      state.put(name, verdict(found.state, STATE.get(name)));
      wire.put(
          name,
          STATE.get(name).equals(EQUAL)
              ? verdict(found.wire, WIRE.get(name))
              : verdict(found.state, AS_STATE));
      if (!state.get(name).equals(STATE.get(name))) {
        details.append(String.join("\n", found.state));
      }
      if (!wire.get(name).equals(WIRE.getOrDefault(name, AS_STATE))) {
        details.append(String.join("\n", found.wire));
      }
    }
    state.forEach((name, verdict) ->
        System.out.printf("%-40s %s; wire: %s%n", name, verdict, wire.get(name)));
    assertThat(state).as(details.toString()).isEqualTo(STATE).hasSize(28);
    WIRE.forEach(
        (name, verdict) -> assertThat(wire).as(details.toString()).containsEntry(name, verdict));
  }

  private static String verdict(List<String> differences, String reason) {
    return differences.isEmpty() ? EQUAL : reason.equals(EQUAL) ? "DIFFERS" : reason;
  }

  private static Differences run(List<Case> file) {
    Differences found = new Differences(new ArrayList<>(), new ArrayList<>());
    Script script = new Script();
    for (Case each : file) {
      List<String> printed;
      try {
        printed = script.run(each);
      } catch (UnsupportedOperationException unknown) {
        found.state.add(each + ": no such verb");
        return found;
      }
      if (Stream.of("raft-log", "raft-state", "status").anyMatch(each.command()::equals)) {
        List<String> wanted = each.expected().stream().map(Transcript::plain).toList();
        compare(each, wanted, printed, found.state);
      }
      Transcript transcript = Transcript.of(each);
      if (each.command().equals("stabilize")) {
        Map<Long, String> states = new TreeMap<>(transcript.hardStates);
        states.replaceAll((node, was) -> hardState(script.nodes.get(node).core.status()));
        compare(each, transcript.hardStates, states, found.state);
        Map<Long, String> applied = new TreeMap<>(transcript.applied);
        applied.replaceAll((node, was) -> last(script.nodes.get(node).applied));
        compare(each, transcript.applied, applied, found.state);
      }
      if (!transcript.messages.isEmpty()) {
        Comparator<String> pairs = Comparator.comparing(text -> text.split(" ")[0]);
        compare(
            each,
            transcript.messages.stream().sorted(pairs).toList(),
            script.sent.stream()
                .map(Transcript::message)
                .filter(Objects::nonNull)
                .sorted(pairs)
                .toList(),
            found.wire);
      }
    }
    return found;
  }

  private static void compare(Case where, Object wanted, Object got, List<String> differences) {
    if (!wanted.equals(got)) {
      differences.add("%s%n  there %s%n  here  %s%n".formatted(where, wanted, got));
    }
  }

  private static String hardState(Status status) {
    return "term %d vote %d commit %d"
        .formatted(status.hardState().term() - 1, status.hardState().vote(), status.commitIndex());
  }

  private static String last(List<String> texts) {
    return texts.isEmpty() ? "nothing" : texts.getLast();
  }
}
