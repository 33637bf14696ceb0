package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Request steps, whose replies arrive as a broker delivers them. */
@Tag("integration")
class ReplyTest extends LongRunning {
  private static final String CHARGE = "order/1#charge/TRY";
  private static final String REFUND = "order/1#charge/CANCEL";
  private static final Verdict RECEIPT = new Verdict.Ok(Codec.string().encode("receipt"));

  private Step<String, String> charge(Step.Work<String> afterSending) {
    return steps
        .request(
            "charge",
            String.class,
            (c, input) -> {
              calls.add(c.key());
              afterSending.run(c, input);
            },
            (c, input, receipt) -> calls.add(c.key()))
        .replyTimeout(Duration.ofHours(1));
  }

  private final Step<String, String> charge = charge((c, input) -> {});

  @ParameterizedTest
  @EnumSource
  void duplicate_replies_count_once(Setup setup) throws Exception {
    start(setup, saga(1, charge, pay));

    assertThat(sender().reply(CHARGE, RECEIPT)).isTrue();
    assertThat(sender().reply(CHARGE, RECEIPT)).isTrue();

    assertThat(awaitResult(charge)).contains("receipt");
    assertThat(sender().reply(CHARGE, new Verdict.No("outdated"))).isTrue();
    assertThat(sender().reply("purged#charge/TRY", RECEIPT)).isFalse();
    assertThat(calls).containsOnlyOnce("pay");
  }

  @ParameterizedTest
  @EnumSource
  void a_reply_may_overtake_the_brokers_acknowledgement(Setup setup) throws Exception {
    start(
        setup,
        saga(
            1,
            charge((c, input) -> {
              sender().reply(c.key(), RECEIPT);
              await().until(() -> calls.contains("pay"));
            }),
            pay));

    assertThat(awaitResult(charge)).contains("receipt");
    assertThat(calls).containsExactly(CHARGE, "pay");
  }

  @ParameterizedTest
  @EnumSource
  void a_lost_reply_repeats_the_request_but_a_restart_does_not(Setup setup) throws Exception {
    var order = saga(1, charge, pay);
    start(setup, order);
    awaitWaiting(ID);
    restart(order);

    advance(Duration.ofHours(1));
    await().until(() -> calls.size() == 2);
    sender().reply(CHARGE, RECEIPT);

    assertThat(awaitResult(charge)).contains("receipt");
    assertThat(calls).containsExactly(CHARGE, CHARGE, "pay");
  }

  @ParameterizedTest
  @EnumSource
  void a_request_that_times_out_is_compensated_and_its_late_reply_is_ignored(Setup setup)
      throws Exception {
    start(setup, saga(1, hold, charge.retry(THRICE.attempts(1)), pay));
    awaitWaiting(ID);
    advance(Duration.ofHours(1));
    await().until(() -> calls.contains(REFUND));

    owner().reply(CHARGE, RECEIPT);
    assertThat(owner().outcome(ID))
        .contains(new Outcome.Pending<>(ID, Outcome.Direction.BACKWARD, List.of("charge")));
    sender().reply(REFUND, RECEIPT);

    assertThat(awaitOutcome(ID))
        .isEqualTo(new Outcome.Undone<>(ID, "charge has no known outcome after 1 attempts"));
    assertThat(owner().operator().show(ID).orElseThrow().standing().outcome())
        .asString()
        .contains("no reply within PT1H");
    assertThat(calls).containsExactly("hold", CHARGE, REFUND, "release");
  }

  @ParameterizedTest
  @EnumSource
  void a_refused_request_is_not_compensated(Setup setup) throws Exception {
    start(setup, saga(1, hold, charge));
    awaitWaiting(ID);

    sender().reply(CHARGE, new Verdict.No("declined"));

    assertThat(awaitOutcome(ID)).isEqualTo(new Outcome.Undone<>(ID, "charge refused: declined"));
    assertThat(calls).containsExactly("hold", CHARGE, "release");
  }
}
