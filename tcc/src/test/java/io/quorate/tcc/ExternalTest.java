package io.quorate.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.testkit.sim.SimTransactionLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Effects outside of the database: a desk in memory, which does as it is told, behind a row that is
 * committed first.
 */
@Timeout(300)
class ExternalTest {
  private static final TxId TX = new TxId("t");

  private final Desk desk = Desk.named("unused", 200);
  private Bank bank;
  private Participant<String, Long> external;

  @BeforeEach
  void open() throws Exception {
    bank = H2Banks.open("rows");
    external =
        Participant.named("desk", String.class, Long.class)
            .jdbc(bank.dataSource(), bank.barrier(), TryMode.EXTERNAL, desk)
            .on(Desk.QUICK);
  }

  private Verdict call(Phase phase, int attempt) throws Exception {
    BranchRef ref = new BranchRef(TX, "desk", phase, attempt, new Epoch("one", 1), Instant.now());
    return external.handler().handle(ref, Codec.string().encode("LIS"));
  }

  private Outcome<TccResults> run() throws Exception {
    try (var log = SimTransactionLog.on(InstantSource.system());
        var tcc = TccCoordinator.open(log, external)) {
      return tcc.run(TX, Duration.ofMinutes(5), external.with("LIS"));
    }
  }

  @Test
  void held_and_confirmed_it_answers_as_any_other() throws Exception {
    assertThat(run())
        .isInstanceOfSatisfying(
            Outcome.Done.class,
            done ->
                assertThat(((TccResults) done.value()).of(external.with("LIS"))).isEqualTo(200));
    assertThat(desk.confirmed()).containsExactly("t#desk");
  }

  @Test
  void a_reservation_whose_answer_was_lost_is_cancelled_though_it_failed() throws Exception {
    desk.refuses(new IOException("connection reset after it was reserved"));
    assertThat(run()).isInstanceOf(Outcome.Undone.class);
    assertThat(desk.cancelled()).containsExactly("t#desk");
  }

  @Test
  void refused_at_once_there_is_nothing_to_cancel_and_a_copy_is_refused_too() throws Exception {
    desk.refuses(new Refusal("sold out"));
    assertThat(call(Phase.TRY, 1)).isEqualTo(new Verdict.No("sold out"));
    desk.fails(call -> null);
    assertThat(call(Phase.TRY, 1)).isInstanceOf(Verdict.No.class);
    assertThat(desk.calls()).containsExactly(Phase.TRY);
  }

  @Test
  void refused_after_an_attempt_that_may_still_arrive_it_has_to_be_cancelled() throws Exception {
    desk.refuses(new IOException("lost"));
    assertThat(external.handler()).isNotNull();
    assertThat(attempt(1)).isInstanceOf(Verdict.Unknown.class);
    desk.refuses(new Refusal("sold out"));
    assertThat(attempt(2))
        .isEqualTo(
            new Verdict.Unknown("refused after an attempt whose outcome is not known: sold out"));
    desk.fails(call -> null);
    assertThat(call(Phase.CANCEL, 1)).isInstanceOf(Verdict.Ok.class);
    assertThat(desk.cancelled()).containsExactly("t#desk");
  }

  /** As the protocol reads it: what is thrown is not known. */
  private Verdict attempt(int number) {
    try {
      return call(Phase.TRY, number);
    } catch (Exception thrown) {
      return new Verdict.Unknown(thrown.toString());
    }
  }

  @Test
  @Tag("trap-14")
  @Tag("trap-25")
  void one_that_ends_after_its_cancel_is_cancelled_once_more() throws Exception {
    CountDownLatch inside = new CountDownLatch(1);
    CountDownLatch cancelled = new CountDownLatch(1);
    desk.fails(
        call -> {
          if (call.branch().phase() == Phase.TRY) {
            inside.countDown();
            TccCoordinatorTest.await(cancelled);
          }
          return null;
        });
    CompletableFuture<Verdict> late =
        CompletableFuture.supplyAsync(() -> attempt(1), task -> Thread.startVirtualThread(task));
    inside.await();
    assertThat(call(Phase.CANCEL, 1)).isInstanceOf(Verdict.Ok.class);
    desk.forget();
    cancelled.countDown();
    assertThat(late.get()).isInstanceOf(Verdict.No.class);
    assertThat(desk.held()).isEmpty();
    assertThat(desk.calls()).containsExactly(Phase.TRY, Phase.CANCEL, Phase.CANCEL);
  }

  @Test
  @Tag("trap-14")
  void a_cancel_that_comes_first_has_nothing_to_do_and_keeps_the_try_out() throws Exception {
    assertThat(call(Phase.CANCEL, 1)).isInstanceOf(Verdict.Ok.class);
    assertThat(call(Phase.TRY, 1)).isInstanceOf(Verdict.No.class);
    assertThat(desk.calls()).isEmpty();
  }
}
