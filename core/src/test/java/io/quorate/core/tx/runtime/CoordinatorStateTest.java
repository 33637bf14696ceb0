package io.quorate.core.tx.runtime;

import static io.quorate.core.tx.runtime.CoordinatorState.Status.LOG_AWAY;
import static io.quorate.core.tx.runtime.CoordinatorState.Status.RUNNING;
import static io.quorate.core.tx.runtime.CoordinatorState.Status.STOPPED;
import static io.quorate.core.tx.runtime.Rig.get;
import static io.quorate.core.tx.runtime.Rig.start;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the coordinator's state and the notifications that its listeners receive. The status {@code
 * LOG_AWAY} means that the log is unavailable.
 */
@Timeout(300)
@Tag("repeat")
class CoordinatorStateTest {
  @TempDir Path directory;
  private Rig rig;
  private final List<CoordinatorState> notifications = new CopyOnWriteArrayList<>();
  private final RuntimeConfig watched =
      Rig.QUICK
          .withLease(Duration.ofSeconds(1))
          .withListener(state -> {
            throw new AssertionError("a listener's own");
          })
          .withListener(notifications::add);

  @BeforeEach
  void open() {
    rig = new Rig(directory);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private TransactionRuntime running() throws Exception {
    return rig.open(watched, Relay.of(ref -> Relay.ok()));
  }

  private void awaitMorePolls() {
    int polls = rig.log.polls.get();
    await().until(() -> rig.log.polls.get() >= polls + 5);
  }

  private static void awaitStatus(TransactionRuntime runtime, CoordinatorState.Status status) {
    await().until(() -> runtime.state().status() == status);
  }

  @Test
  void an_outage_causes_two_notifications_however_many_polls_fail() throws Exception {
    try (TransactionRuntime runtime = running()) {
      assertThat(runtime.state()).isEqualTo(new CoordinatorState(RUNNING, ""));
      rig.log.unavailable(true);
      awaitStatus(runtime, LOG_AWAY);
      assertThat(runtime.state().why()).contains("away");
      assertThat(runtime.isRunning()).as("still running during the outage").isTrue();
      awaitMorePolls();
      rig.log.unavailable(false);
      awaitStatus(runtime, RUNNING);
      awaitMorePolls();
      assertThat(notifications)
          .extracting(CoordinatorState::status)
          .containsExactly(LOG_AWAY, RUNNING);
      assertThat(get(start(runtime, "a", "1"))).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void a_failed_renewal_is_reported_and_retried() throws Exception {
    try (TransactionRuntime runtime = running()) {
      List<Throwable> failures =
          new ArrayList<>(
              List.of(new IllegalStateException("odd"), new StackOverflowError("deep")));
      // The last failure repeats, because more renewals may run than the test waits for.
      rig.log.renewalsFail(
          () -> failures.size() > 1 ? failures.removeFirst() : failures.getFirst());
      rig.advanceUntil(Duration.ofSeconds(3), () -> rig.log.renewals.get() >= 2);
      awaitStatus(runtime, LOG_AWAY);
      awaitMorePolls();
      assertThat(runtime.state().status())
          .as("polls succeed, but lease renewals still fail")
          .isEqualTo(LOG_AWAY);
      rig.log.renewalsFail(() -> null);
      rig.advanceUntil(Duration.ofSeconds(3), () -> notifications.size() >= 2);
      assertThat(notifications)
          .extracting(CoordinatorState::status)
          .containsExactly(LOG_AWAY, RUNNING);
      assertThat(notifications.getFirst().why()).contains("odd");
    }
  }

  @Test
  void a_fenced_coordinator_reports_stopped_exactly_once() throws Exception {
    TransactionRuntime runtime = running();
    rig.log.fenceAll();
    awaitStatus(runtime, STOPPED);
    assertThat(runtime.isRunning()).isFalse();
    assertThat(runtime.state().why()).contains("another coordinator has taken over");
    runtime.close();
    assertThat(notifications).extracting(CoordinatorState::status).containsExactly(STOPPED);
  }

  @Test
  void a_closed_coordinator_reports_stopped_and_its_log_can_be_reopened() throws Exception {
    TransactionRuntime first = running();
    first.close();
    assertThat(first.isRunning()).isFalse();
    assertThat(first.state())
        .isEqualTo(new CoordinatorState(STOPPED, "the coordinator was closed"));
    assertThat(notifications).containsExactly(first.state());
    rig.reopenLog();
    try (TransactionRuntime second = running()) {
      assertThat(second.isRunning()).isTrue();
      assertThat(get(start(second, "a", "1"))).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void closing_during_an_outage_reports_stopped() throws Exception {
    TransactionRuntime runtime = running();
    rig.log.unavailable(true);
    awaitStatus(runtime, LOG_AWAY);
    runtime.close();
    assertThat(notifications)
        .extracting(CoordinatorState::status)
        .containsExactly(LOG_AWAY, STOPPED);
  }
}
