package io.quorate.raft.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raft.operator.OperatorException.Reason;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class LeaderCommandsTest {
  private final TimeLimit ample = TimeLimit.of(Duration.ofHours(1));
  private final TimeLimit over = TimeLimit.of(Duration.ZERO);
  private final AtomicInteger attempts = new AtomicInteger();

  private String thirdSucceeds() {
    if (attempts.incrementAndGet() < 3) {
      throw new OperatorException(Reason.UNAVAILABLE, "no leader");
    }
    return "done";
  }

  @Test
  void the_wait_for_a_leader_begins_once_when_the_first_attempt_has_failed() {
    assertThat(
            LeaderCommands.repeat(
                this::thirdSucceeds, ample, () -> attempts.get() == 1 ? ample : over))
        .isEqualTo("done");
  }

  @Test
  void a_transfer_names_the_leader_once_there_is_one() {
    assertThat(LeaderCommands.awaitLeader(() -> attempts.incrementAndGet() == 3 ? 7 : 0, ample))
        .isEqualTo(7);
    assertThatThrownBy(() -> LeaderCommands.awaitLeader(() -> 0, over))
        .hasMessageContaining("no other node leads yet");
  }

  @Test
  void a_command_fails_when_the_wait_for_a_leader_is_over() {
    assertThatThrownBy(() -> LeaderCommands.repeat(this::thirdSucceeds, ample, () -> over))
        .hasMessageContaining("no leader");
    assertThat(attempts).hasValue(1);
  }
}
