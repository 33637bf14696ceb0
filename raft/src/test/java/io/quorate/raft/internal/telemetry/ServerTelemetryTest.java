package io.quorate.raft.internal.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.common.Attributes;
import io.quorate.core.time.Ticker;
import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import io.quorate.raft.RaftException;
import io.quorate.raft.core.Refusal;
import io.quorate.raft.internal.EventLoop;
import io.quorate.raft.internal.GroupRunner;
import io.quorate.raft.telemetry.Exported;
import io.quorate.raft.telemetry.RaftAttributes;
import io.quorate.raft.telemetry.RaftTelemetry;
import io.quorate.raft.transport.local.LocalNetwork;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.Operation;
import io.quorate.testkit.disk.SimDisk;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests counters and timers with a manual clock and no running nodes. */
class ServerTelemetryTest {
  private static final Attributes NODE = Attributes.of(RaftAttributes.NODE, "7");

  private final Exported exported = new Exported();
  private final AtomicLong nanos = new AtomicLong(-5);
  private final EventLoop loop = EventLoop.plain("test", why -> {});

  @AfterEach
  void close() {
    loop.close();
    exported.close();
  }

  private ServerTelemetry telemetry(Disk log) {
    ServerTelemetry telemetry =
        new ServerTelemetry(new RaftTelemetry(exported.sdk, nanos::get), 7, log);
    telemetry.begin(new LocalNetwork().transport(7)).close();
    return telemetry;
  }

  private GroupTelemetry group(ServerTelemetry of, int number) {
    return of.group(number, new GroupRunner(loop, Ticker.system(), 1, 1, loop));
  }

  private static Attributes done(String group) {
    return NODE.toBuilder()
        .put(RaftAttributes.GROUP, group)
        .put(RaftAttributes.OUTCOME, "done")
        .build();
  }

  private void propose(GroupTelemetry group, long takesNanos) {
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    CompletableFuture<byte[]> observed = group.propose(() -> result);
    nanos.addAndGet(takesNanos);
    result.complete(new byte[1]);
    assertThat(observed).isCompleted();
  }

  @Test
  void all_proposals_are_counted_and_one_per_tick_is_timed() {
    try (ServerTelemetry telemetry = telemetry(new SimDisk())) {
      GroupTelemetry group = group(telemetry, 3);
      propose(group, 1_000_000);
      propose(group, 9_000_000);
      telemetry.tick();
      propose(group, 2_000_000);
      propose(group, 9_000_000);
      assertThat(exported.values("quorate.raft.proposals")).containsExactly(entry(done("3"), 4L));
      var timed = exported.histogram("quorate.raft.proposal.duration", done("3"));
      assertThat(timed.getCount()).isEqualTo(2);
      assertThat(timed.getSum()).isEqualTo(0.003);
    }
  }

  private static Map.Entry<Attributes, Number> entry(Attributes of, long value) {
    return Map.entry(of, value);
  }

  @Test
  void groups_beyond_the_bound_are_counted_together() {
    try (ServerTelemetry telemetry = telemetry(new SimDisk())) {
      for (int i = 0; i < RaftTelemetry.GROUPS_MAX + 5; i++) {
        propose(group(telemetry, i), 1);
      }
      assertThat(exported.values("quorate.raft.proposals"))
          .hasSize(RaftTelemetry.GROUPS_MAX + 1)
          .containsEntry(done("99"), 1L)
          .containsEntry(done("other"), 5L);
    }
  }

  @Test
  void each_failure_maps_to_an_outcome_and_an_error_type() {
    assertThat(OutcomeCounters.of(null)).isEqualTo(new OutcomeCounters.Outcome("done", null));
    assertThat(OutcomeCounters.of(new RaftException.Refused(Refusal.NO_ROOM, 1)))
        .isEqualTo(new OutcomeCounters.Outcome("refused", "no_room"));
    assertThat(OutcomeCounters.of(new RaftException.Superseded(1)))
        .isEqualTo(new OutcomeCounters.Outcome("superseded", "superseded"));
    assertThat(OutcomeCounters.of(new RaftException.Unknown("x", null)))
        .isEqualTo(new OutcomeCounters.Outcome("unknown", "unknown"));
    assertThat(OutcomeCounters.of(new RaftException.Stopped("x", null)))
        .isEqualTo(new OutcomeCounters.Outcome("stopped", "stopped"));
    assertThat(OutcomeCounters.of(new IllegalStateException("of a lookup")))
        .isEqualTo(new OutcomeCounters.Outcome("failed", "java.lang.IllegalStateException"));
  }

  @Test
  void the_duration_of_an_fsync_is_reported_while_it_is_running() throws Exception {
    SimDisk disk = new SimDisk();
    AtomicReference<Number> within = new AtomicReference<>(0);
    try (ServerTelemetry telemetry = telemetry(disk)) {
      telemetry.disk().createDirectory();
      disk.plan(operation -> {
        if (operation.kind() == Operation.Kind.FORCE) {
          nanos.addAndGet(2_500_000_000L);
          within.set(exported.value("quorate.raft.disk.force.wait", NODE));
        }
        return Fault.NONE;
      });
      try (DiskFile made = telemetry.disk().create("log")) {
        made.force();
      }
      assertThat(within.get()).isEqualTo(0.0);
      try (DiskFile file = telemetry.disk().open("log")) {
        file.force();
      }
      assertThat(within.get()).isEqualTo(2.5);
      assertThat(exported.value("quorate.raft.disk.force.wait", NODE)).isEqualTo(0.0);
      assertThat(exported.histogram("quorate.raft.disk.force.duration", NODE).getSum())
          .isEqualTo(2.5);
    }
  }
}
