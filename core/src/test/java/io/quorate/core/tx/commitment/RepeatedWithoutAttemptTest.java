package io.quorate.core.tx.commitment;

import static io.quorate.core.tx.commitment.Hand.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Resolution;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Calls that were not sent, are in progress, or were cut off by a crash use up no attempt. */
class RepeatedWithoutAttemptTest {
  private static final Verdict NOT_SENT = Verdict.Unknown.notSent("too many calls");
  private static final Verdict IN_PROGRESS = Verdict.Unknown.inProgress("HTTP 409");
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(2);

  /** Gives the same answer for a minute; the next one finds the patience used up. */
  private static Hand forAMinute(Hand tx, String branch, Verdict verdict) {
    List<String> calls = tx.calls();
    for (int i = 0; i < 30; i++) {
      assertThat(tx.reply(branch, verdict).pass(BACKOFF_MAX).calls()).isEqualTo(calls);
    }
    return tx;
  }

  @Test
  void a_slow_try_is_not_cancelled() {
    Hand tx = forAMinute(Hand.closed("a"), "a", IN_PROGRESS);

    assertThat(tx.reply("a", OK).calls()).containsExactly("CONFIRM a");
  }

  @Test
  void a_try_still_in_progress_after_a_minute_has_its_attempts_and_is_then_cancelled() {
    Hand tx = forAMinute(Hand.closed("a"), "a", IN_PROGRESS);

    tx.reply("a", IN_PROGRESS).pass(BACKOFF_MAX).reply("a", IN_PROGRESS);

    assertThat(tx.calls()).containsExactly("CANCEL a");
  }

  @Test
  void a_try_that_was_never_sent_fails_without_a_cancel() {
    Hand tx = forAMinute(Hand.closed("a", "b").reply("b", OK), "a", NOT_SENT);

    assertThat(tx.reply("a", NOT_SENT).calls()).containsExactly("CANCEL b");
  }

  @Test
  void the_timeout_ends_the_wait_and_cancels_only_what_may_have_been_sent() {
    Hand tx = Hand.open(Duration.ofSeconds(5)).ask(new Ask.Add(Hand.plans("a", "b", "c")));

    tx.reply("a", NOT_SENT).reply("b", IN_PROGRESS).pass(Duration.ofSeconds(5));
    tx.reply("c", NOT_SENT);

    assertThat(tx.calls()).containsExactly("CANCEL b");
  }

  @Test
  void a_confirm_that_is_not_sent_writes_nothing_and_is_not_parked() {
    Hand tx = forAMinute(Hand.held("a"), "a", NOT_SENT);

    assertThat(tx.reply("a", OK).records()).containsExactly("BEGIN", "END?");
  }

  @Test
  void a_confirm_that_keeps_killing_the_process_is_backed_off_and_parked() throws Exception {
    Hand tx = Hand.held("a").restartRepeatedly();
    assertThat(tx.records()).containsExactly("BEGIN", "STEP");

    for (int crash = 0; crash < 5; crash++) {
      assertThat(tx.restart().calls()).isEmpty();
      assertThat(tx.pass(Duration.ofSeconds(16)).calls()).containsExactly("CONFIRM a");
    }

    assertThat(tx.restart().told()).singleElement().asString().contains("Parked", "keeps stopping");
    assertThat(tx.resolve("a", Resolution.Action.RETRY).calls()).containsExactly("CONFIRM a");
  }

  @Test
  void a_response_resets_the_crash_count() throws Exception {
    Hand tx = Hand.held("a").restartRepeatedly().reply("a", NOT_SENT);

    assertThat(tx.pass(BACKOFF_MAX).restart().calls()).containsExactly("CONFIRM a");
  }

  @Test
  void a_duplicate_unknown_reply_uses_up_no_attempt() {
    Hand tx = Hand.closed("a").replyRepeatedly("a", Hand.LOST, BACKOFF_MAX);
    assertThat(tx.calls()).containsExactly("TRY a");

    tx.reply("a", OK)
        .replyRepeatedly("a", Hand.LOST, BACKOFF_MAX)
        .replyRepeatedly("a", Hand.LOST, BACKOFF_MAX);

    assertThat(tx.reply("a", OK).told()).singleElement().isInstanceOf(Outcome.Done.class);
  }
}
