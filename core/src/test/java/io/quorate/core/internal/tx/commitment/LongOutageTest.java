package io.quorate.core.internal.tx.commitment;

import static io.quorate.core.internal.tx.commitment.TxDriver.LOST;
import static io.quorate.core.internal.tx.commitment.TxDriver.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.internal.tx.console.TimelineEvent;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LogRecord;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the repeats of a confirm add only a bounded number of records. */
class LongOutageTest {
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(10);

  private final TxDriver tx = TxDriver.heldPatiently("a");

  private void repeat(int times, Verdict verdict) {
    for (int i = 0; i < times; i++) {
      assertThat(tx.reply("a", verdict).calls()).as("during the backoff").isEmpty();
      assertThat(tx.advanceTime(BACKOFF_MAX).calls()).containsExactly("CONFIRM a");
    }
  }

  private int attempts() {
    return tx.standing().branches().getFirst().attempts();
  }

  @Test
  void a_long_history_records_only_attempts_that_are_a_power_of_two() throws Exception {
    repeat(600, LOST);

    List<TimelineEvent> events = new CommitmentTimeline().read(tx.history()).events();
    assertThat(tx.history()).hasSize(37);
    assertThat(events).extracting(TimelineEvent::attempt).endsWith(31, 32, 64, 128, 256, 512);
    assertThat(attempts()).isEqualTo(600);
  }

  @Test
  void a_long_history_ends_without_a_due_time_that_could_become_stale() {
    repeat(100, LOST);

    assertThat(tx.history().subList(1, 32)).extracting(LogRecord::due).doesNotContainNull();
    assertThat(tx.history().subList(32, 34)).extracting(LogRecord::due).containsOnlyNulls();
  }

  @Test
  void polls_stop_adding_records() {
    repeat(600, new Verdict.Ongoing(Duration.ofSeconds(1)));

    assertThat(tx.history()).hasSize(33);
    assertThat(tx.history().getLast().due()).isNull();
    assertThat(tx.reply("a", OK).outcomes().getLast()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void a_restart_calls_immediately_and_counts_on_from_the_last_record() throws Exception {
    repeat(203, LOST);

    assertThat(tx.reply("a", LOST).restart().calls()).containsExactly("CONFIRM a");
    assertThat(attempts()).isEqualTo(128);
  }

  @Test
  void a_policy_with_limited_attempts_still_parks_after_the_last() {
    repeat(999, LOST);

    assertThat(tx.reply("a", LOST).outcomes())
        .containsExactly(new Outcome.Parked<>(TxDriver.TX, "a", "lost", 1_000));
    assertThat(tx.records()).endsWith("PARK");
  }
}
