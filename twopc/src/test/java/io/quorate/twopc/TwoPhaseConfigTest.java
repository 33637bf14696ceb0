package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the options of {@link TwoPhaseConfig}. */
class TwoPhaseConfigTest {

  @Test
  @SuppressWarnings("deprecation")
  void deprecated_answer_within_is_an_alias_of_commit_wait() {
    TwoPhaseConfig config = TwoPhaseConfig.named("bank");
    TwoPhaseConfig longWait = config.withCommitWait(Duration.ofHours(1));
    assertThat(config.withAnswerWithin(longWait.answerWithin())).isEqualTo(longWait);
  }
}
