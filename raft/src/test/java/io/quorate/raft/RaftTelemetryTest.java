package io.quorate.raft;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.data.StatusData;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.core.Status;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.telemetry.Exported;
import io.quorate.raft.telemetry.RaftAttributes;
import io.quorate.raft.telemetry.RaftTelemetry;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the spans and metrics of running groups with the OpenTelemetry SDK. */
@Tag("repeat")
class RaftTelemetryTest {
  @TempDir Path directory;
  private final Exported exported = new Exported();

  @AfterEach
  void close() {
    exported.close();
  }

  private Group group(UnaryOperator<ServerConfig> options) {
    return Group.steady(
        directory,
        RaftTelemetryTest::withoutTail,
        server ->
            options.apply(
                measured(server.node(), server.directory(), exported.sdk)
                    .transferTimeout(server.transferTimeout())));
  }

  // #region raft-telemetry
  static ServerConfig measured(long self, Path directory, OpenTelemetry openTelemetry) {
    return ServerConfig.of(self, directory).telemetry(RaftTelemetry.of(openTelemetry));
  }

  // #endregion

  /** Configures frequent snapshots and no log retention, so that a new node needs a snapshot. */
  private static ReplicaConfig withoutTail(ReplicaConfig config) {
    CoreConfig core =
        CoreConfig.builder(config.core().self())
            .electionTimeout(config.core().electionTimeout())
            .heartbeatInterval(config.core().heartbeatInterval())
            .diskStallLimit(config.core().diskStallLimit())
            .retainBytesMax(0)
            .build();
    return ReplicaConfig.of(core, config.group()).snapshotBytes(4_000);
  }

  private static Attributes of(RaftNode node) {
    return Attributes.of(
        RaftAttributes.NODE, Long.toString(node.self()), RaftAttributes.GROUP, "0");
  }

  private static Attributes ended(RaftNode node, String outcome, String error) {
    return of(node).toBuilder()
        .put(RaftAttributes.OUTCOME, outcome)
        .put(RaftAttributes.ERROR_TYPE, error)
        .build();
  }

  private static Attributes done(RaftNode node) {
    return of(node).toBuilder().put(RaftAttributes.OUTCOME, "done").build();
  }

  /** Proposes a command within a new parent span, and returns that span. */
  private Span proposeInSpan(RaftNode node, byte[] command, boolean succeeds) {
    Span caller = exported.sdk.getTracer("test").spanBuilder("POST /words").startSpan();
    CompletableFuture<byte[]> result =
        Context.root().with(caller).wrapSupplier(() -> node.propose(command)).get();
    if (succeeds) {
      Group.get(result);
    } else {
      assertThatThrownBy(() -> Group.get(result)).isInstanceOf(RaftException.class);
    }
    return caller;
  }

  @Test
  void a_proposal_within_a_span_is_a_child_of_it() {
    try (Group group = group(server -> server)) {
      group.put("no span");
      RaftNode leader = group.leader();
      Span caller = proposeInSpan(leader, Group.bytes("a"), true);
      assertThat(exported.spans()).hasSize(1);
      SpanData span = exported.spans().getFirst();
      assertThat(span.getName()).isEqualTo("raft propose");
      assertThat(span.getKind()).isEqualTo(SpanKind.INTERNAL);
      assertThat(span.getParentSpanId()).isEqualTo(caller.getSpanContext().getSpanId());
      assertThat(span.getStatus()).isEqualTo(StatusData.unset());
      assertThat(span.getAttributes().asMap()).isEqualTo(done(leader).asMap());
    }
  }

  @Test
  void a_forwarded_proposal_is_one_trace_on_both_nodes() {
    try (Group group = group(server -> server)) {
      group.put("a");
      RaftNode leader = group.leader();
      RaftNode follower = group.follower();
      await("a known leader").until(() -> follower.role().leader() == leader.self());
      Span caller = proposeInSpan(follower, Group.bytes("b"), true);
      assertThat(exported.spans()).hasSize(3);
      SpanData there = exported.spans().get(0);
      SpanData call = exported.spans().get(1);
      SpanData here = exported.spans().get(2);
      assertThat(call.getKind()).isEqualTo(SpanKind.CLIENT);
      assertThat(call.getParentSpanId()).isEqualTo(here.getSpanId());
      assertThat(call.getAttributes().asMap()).isEqualTo(here.getAttributes().asMap());
      assertThat(call.getInstrumentationScopeInfo().getVersion()).isNotEmpty();
      assertThat(here.getParentSpanId()).isEqualTo(caller.getSpanContext().getSpanId());
      assertThat(here.getAttributes().asMap())
          .isEqualTo(
              done(follower).toBuilder()
                  .put(RaftAttributes.PEER, Long.toString(leader.self()))
                  .build()
                  .asMap());
      assertThat(there.getKind()).isEqualTo(SpanKind.SERVER);
      assertThat(there.getParentSpanId()).isEqualTo(call.getSpanId());
      assertThat(there.getTraceId()).isEqualTo(caller.getSpanContext().getTraceId());
      assertThat(there.getAttributes().asMap()).isEqualTo(done(leader).asMap());
      assertThat(exported.value("quorate.raft.proposals", done(follower)))
          .as("counted on the proposing node")
          .isEqualTo(1L);
    }
  }

  @Test
  void a_rejection_is_counted_by_reason_and_marks_its_span_as_failed() {
    try (Group group = group(server -> server.forwarding(false))) {
      group.put("a");
      RaftNode leader = group.leader();
      RaftNode follower = group.follower();
      proposeInSpan(leader, new byte[(4 << 20) + 1], false);
      proposeInSpan(follower, Group.bytes("b"), false);
      SpanData span = exported.spans().getFirst();
      assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
      assertThat(span.getStatus().getDescription()).contains("TOO_LARGE");
      assertThat(span.getAttributes().asMap())
          .isEqualTo(ended(leader, "refused", "too_large").asMap());
      assertThat(exported.values("quorate.raft.proposals"))
          .containsEntry(ended(leader, "refused", "too_large"), 1L)
          .containsEntry(ended(follower, "refused", "not_leader"), 1L);
    }
  }

  @Test
  void telemetry_does_not_wrap_the_exception_of_a_failed_proposal() {
    try (Group group = group(server -> server.forwarding(false))) {
      group.put("a");
      AtomicReference<Throwable> seen = new AtomicReference<>();
      CompletableFuture<byte[]> refused = group.leader().propose(new byte[(4 << 20) + 1]);
      Group.get(
          refused.handle((result, why) -> {
            seen.set(why);
            return true;
          }));
      assertThat(seen.get()).isInstanceOf(RaftException.Refused.class);
    }
  }

  @Test
  void gauges_show_the_leader_and_the_progress_of_all_nodes() {
    try (Group group = group(server -> server)) {
      for (int i = 0; i < 20; i++) {
        group.put("word " + i);
      }
      group.settled(20);
      RaftNode leader = group.leader();
      Group.get(leader.read(() -> 1));
      Status status = Group.get(leader.status());
      assertThat(status.handedIndex()).isEqualTo(status.commitIndex());
      await("leader gauges that show two caught-up followers")
          .until(() -> {
            var lags = exported.values("quorate.raft.follower.lag");
            return lags.size() == 2
                && lags.values().stream().allMatch(lag -> lag.longValue() == 0)
                && at("quorate.raft.log.applied", leader) == status.commitIndex();
          });
      assertThat(at("quorate.raft.leading", leader)).isEqualTo(1);
      assertThat(at("quorate.raft.leading", group.follower())).isZero();
      assertThat(at("quorate.raft.term", leader)).isEqualTo(status.hardState().term());
      assertThat(at("quorate.raft.log.last", leader)).isEqualTo(status.lastIndex());
      assertThat(at("quorate.raft.apply.lag", leader)).isZero();
      assertThat(exported.value("quorate.raft.proposals", done(leader))).isEqualTo(20L);
      assertThat(exported.value("quorate.raft.reads", done(leader))).isEqualTo(1L);
      assertThat(
              exported
                  .values("quorate.raft.role.changes")
                  .get(of(leader).toBuilder().put(RaftAttributes.ROLE, "leader").build()))
          .isEqualTo(1L);
      assertThat(
              exported
                  .values("quorate.raft.groups")
                  .get(
                      Attributes.of(
                          RaftAttributes.NODE,
                          Long.toString(leader.self()),
                          RaftAttributes.GROUP_STATE,
                          "leader")))
          .isEqualTo(1L);
      assertThat(exported.histogram("quorate.raft.disk.force.duration")).hasSize(3);
      assertThat(exported.histogram("quorate.raft.proposal.duration")).containsKey(done(leader));
    }
    assertThat(exported.values("quorate.raft.term")).as("after close").isEmpty();
  }

  private long at(String name, RaftNode node) {
    Number value = exported.values(name).get(of(node));
    return value == null ? -1 : value.longValue();
  }

  private Set<String> operations() {
    Set<String> operations = new HashSet<>();
    exported
        .histogram("quorate.raft.snapshot.duration")
        .keySet()
        .forEach(each -> operations.add(each.get(RaftAttributes.OPERATION)));
    return operations;
  }

  @Test
  @Tag("integration")
  void a_snapshot_is_measured_where_it_is_taken_sent_received_and_restored() {
    try (Group group = group(server -> server)) {
      for (int i = 0; i < 500; i++) {
        group.put("word " + i);
      }
      await("log compaction").until(() -> Group.get(group.leader().status()).baseIndex() > 0);
      group.start(4, Membership.NONE);
      group.change(new MembershipChange.Join(4));
      group.settled(500);
      // The new node has all words before the sender knows that its snapshot has arrived.
      await()
          .untilAsserted(() -> {
            assertThat(operations())
                .containsExactlyInAnyOrder("take", "send", "receive", "restore");
            assertThat(exported.values("quorate.raft.snapshot.io").values())
                .allMatch(bytes -> bytes.longValue() > 0);
          });
    }
  }
}
