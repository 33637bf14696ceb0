package io.quorate.raft.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raft.operator.OperatorException.Reason;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class LeaderCommandsTest {
  private final TimeLimit ample = TimeLimit.of(Duration.ofHours(1));
  private final TimeLimit expired = TimeLimit.of(Duration.ZERO);
  private final AtomicInteger attempts = new AtomicInteger();

  private String thirdSucceeds() {
    if (attempts.incrementAndGet() < 3) {
      throw new OperatorException(Reason.UNAVAILABLE, "no leader");
    }
    return "done";
  }

  @Test
  void the_retry_deadline_starts_at_the_first_failure() {
    assertThat(
            LeaderCommands.repeat(
                this::thirdSucceeds, ample, () -> attempts.get() == 1 ? ample : expired))
        .isEqualTo("done");
  }

  @Test
  void a_transfer_names_the_leader_once_there_is_one() {
    assertThat(LeaderCommands.awaitLeader(() -> attempts.incrementAndGet() == 3 ? 7 : 0, ample))
        .isEqualTo(7);
    assertThatThrownBy(() -> LeaderCommands.awaitLeader(() -> 0, expired))
        .hasMessageContaining("no other node leads yet");
  }

  @Test
  void a_command_fails_when_the_retry_deadline_expires() {
    assertThatThrownBy(() -> LeaderCommands.repeat(this::thirdSucceeds, ample, () -> expired))
        .hasMessageContaining("no leader");
    assertThat(attempts).hasValue(1);
  }
}
