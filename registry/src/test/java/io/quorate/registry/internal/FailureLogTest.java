package io.quorate.registry.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.testkit.sim.SimWorld;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

final class FailureLogTest {
  private static final Status REFUSED =
      Status.UNAVAILABLE
          .withDescription("io exception\nChannel Pipeline: []")
          .withCause(new IOException("wrapper", new ConnectException("Connection refused")));

  private final SimWorld world = new SimWorld(1);
  private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
  private final FailureLog failures =
      new FailureLog(
          new EventRecordingLogger(new SubstituteLogger("test", events, false), events),
          new EventLoop(world.timers(), world.ticker(), 1),
          "http://a:2379");

  private List<String> lines() {
    return events.stream()
        .map(each ->
            each.getLevel()
                + " "
                + MessageFormatter.basicArrayFormat(each.getMessage(), each.getArgumentArray()))
        .toList();
  }

  @Test
  void each_reason_is_logged_once_per_outage() {
    String refused =
        "WARN registry.etcd.unavailable address=http://a:2379"
            + " why=UNAVAILABLE: io exception (ConnectException: Connection refused)";
    for (int i = 0; i < 100; i++) {
      failures.unavailable(REFUSED);
      failures.unavailable(Status.UNAVAILABLE.withDescription("etcdserver: no leader"));
    }
    failures.succeeded(KVGrpc.getRangeMethod());
    failures.succeeded(KVGrpc.getRangeMethod());
    assertThat(failures.current()).isNull();
    failures.unavailable(REFUSED);
    assertThat(lines())
        .containsExactly(
            refused,
            "WARN registry.etcd.unavailable address=http://a:2379"
                + " why=UNAVAILABLE: etcdserver: no leader",
            "INFO registry.etcd.recovered address=http://a:2379",
            refused);
  }

  @Test
  void a_refusal_lasts_until_the_same_method_succeeds() {
    for (int i = 0; i < 100; i++) {
      failures.refused(KVGrpc.getTxnMethod(), Status.PERMISSION_DENIED);
      failures.succeeded(LeaseGrpc.getLeaseKeepAliveMethod());
    }
    assertThat(failures.current()).isEqualTo("http://a:2379: PERMISSION_DENIED");
    failures.succeeded(KVGrpc.getTxnMethod());
    assertThat(lines())
        .containsExactly(
            "WARN registry.etcd.refused address=http://a:2379 why=PERMISSION_DENIED",
            "INFO registry.etcd.recovered address=http://a:2379");
  }

  @Test
  void a_flapping_member_is_limited_and_a_suppressed_reason_is_logged_later() {
    for (int i = 0; i < 1_000; i++) {
      failures.unavailable(Status.UNAVAILABLE.withDescription("stream " + i));
      failures.succeeded(KVGrpc.getRangeMethod());
    }
    failures.unavailable(REFUSED);
    assertThat(lines()).hasSize(20);
    world.advance(Duration.ofMinutes(1));
    failures.unavailable(REFUSED);
    assertThat(lines()).hasSize(21).last().asString().contains("Connection refused");
  }
}
