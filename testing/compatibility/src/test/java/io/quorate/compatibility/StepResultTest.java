package io.quorate.compatibility;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.saga.Durability;
import io.quorate.saga.Migration;
import io.quorate.saga.SagaBuilder;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepOutcome;
import io.quorate.saga.StepOutcome.Skipped;
import io.quorate.saga.StepOutcome.Succeeded;
import io.quorate.saga.StepOutcome.Undone;
import io.quorate.saga.StepOutcome.Unfinished;
import io.quorate.saga.Steps;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A step's result on every log. On PostgreSQL and MySQL, its caller uses another replica. */
@Tag("integration")
@Timeout(120)
@ParameterizedClass
@EnumSource(Backend.class)
final class StepResultTest {
  private static final TxId ID = new TxId("order-1");
  private static final Duration LONG = Duration.ofHours(1);
  private static final RuntimeConfig CONFIG =
      RuntimeConfig.defaults()
          .withLease(Duration.ofMinutes(5))
          .withPollInterval(Duration.ofMillis(20))
          .withCloseWait(Duration.ZERO);

  private final Backend backend;
  private final Steps<String> steps = Step.on(String.class);
  private final CountDownLatch gate = new CountDownLatch(1);
  private final Step<String, String> card = steps.await("card", String.class);
  private final Step<String, String> hold =
      steps.compensatable(
          "hold",
          String.class,
          (_, order) -> {
            gate.await();
            return "seat for " + order;
          },
          (_, _, _) -> {});

  private Fixture fixture;
  private TransactionLog log;
  private SagaCoordinator owner;
  private SagaCoordinator asked;
  private Thread caller;

  StepResultTest(Backend backend) {
    this.backend = backend;
  }

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    fixture = Fixture.empty(directory);
  }

  @AfterEach
  void close() throws Exception {
    gate.countDown();
    fixture.close();
  }

  private static SagaBuilder<String> order(int version) {
    return SagaDefinition.named("order", version, String.class);
  }

  private void start(SagaDefinition<String> saga, SagaDefinition<?>... others) throws Exception {
    SagaDefinition<?>[] all =
        Stream.concat(Stream.of(saga), Stream.of(others)).toArray(SagaDefinition<?>[]::new);
    log = backend.log(fixture);
    if (backend == Backend.POSTGRESQL || backend == Backend.MYSQL) {
      owner = fixture.closing(SagaCoordinator.share((JoinableLog) log, CONFIG, all));
      asked =
          fixture.closing(SagaCoordinator.share((JoinableLog) backend.log(fixture), CONFIG, all));
    } else {
      owner = fixture.closing(SagaCoordinator.open(log, CONFIG, all));
      asked = owner;
    }
    owner.start(saga, ID, "ann");
  }

  /** Returns once a caller is waiting for the step. */
  private <R> FutureTask<StepOutcome<R>> waitingFor(Step<?, R> step) {
    var result = new FutureTask<>(() -> asked.result(ID, step, LONG));
    caller = Thread.ofPlatform().start(result);
    await()
        .until(() ->
            Stream.of(caller.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("awaitInterruptibly")));
    return result;
  }

  private static void assertUnfinished(StepOutcome<?> result, Class<?> saga) {
    assertThat(result)
        .isInstanceOfSatisfying(Unfinished.class, it -> assertThat(it.saga()).isInstanceOf(saga));
  }

  @Test
  void a_caller_gets_each_value_while_the_saga_runs_and_afterwards() throws Exception {
    var utf16 =
        Codec.<String>of("utf-16", text -> text.getBytes(UTF_16), it -> new String(it, UTF_16));
    var pay = steps.pivot("pay", utf16, (call, _) -> "paid by " + call.result(card));
    start(order(1).then(hold).then(card).then(pay).build().inNamespace("shop"));
    assertUnfinished(asked.result(ID, hold, Duration.ofMillis(1)), Outcome.Pending.class);
    var held = waitingFor(hold);
    var paid = waitingFor(pay);

    gate.countDown();
    assertThat(held.get()).isEqualTo(new Succeeded<>("seat for ann"));
    assertThat(paid).isNotDone();
    owner.signal(ID, card, "4242");

    assertThat(paid.get()).isEqualTo(new Succeeded<>("paid by 4242"));
    assertThat(asked.result(ID, card, LONG)).isEqualTo(new Succeeded<>("4242"));
    assertThat(asked.result(ID, hold, Duration.ZERO)).isEqualTo(held.get());
  }

  @Test
  void a_list_has_a_result_for_each_item_and_a_skipped_step_has_none() throws Exception {
    var ticket = steps.compensatable("ticket", String.class, (_, it) -> "#" + it, (_, _, _) -> {});
    var gift = steps.compensatable("gift", (_, _) -> {}, (_, _) -> {}).when((_, _) -> false);
    start(
        order(1)
            .then(hold)
            .forEachComputed("line", (_, _) -> List.of("a", "b"), ticket)
            .then(gift)
            .then(card)
            .build());
    var second = waitingFor(ticket.at("line/1"));

    gate.countDown();

    assertThat(second.get()).isEqualTo(new Succeeded<>("#b"));
    assertThat(asked.result(ID, gift, LONG)).isEqualTo(new Skipped<>());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> asked.result(ID, ticket.at("line/2"), LONG));
  }

  @Test
  void a_renamed_step_is_found_under_both_names() throws Exception {
    var reserve = steps.compensatable("reserve", String.class, (_, _) -> "", (_, _, _) -> {});
    var renaming = Migration.<String>from(1).rename("hold", "reserve").keep("card");
    var newer = order(2).then(reserve).then(card).migrate(renaming).build();
    start(order(1).then(hold).then(card).build(), newer);
    gate.countDown();

    assertThat(asked.result(ID, reserve, LONG)).isEqualTo(new Succeeded<>("seat for ann"));

    owner.close();
    asked.close();
    asked = fixture.closing(SagaCoordinator.open(log, CONFIG, newer));
    asked.signal(ID, card, "4242");
    assertThat(asked.result(ID, card, LONG)).isEqualTo(new Succeeded<>("4242"));
    assertThat(asked.result(ID, hold, LONG)).isEqualTo(new Succeeded<>("seat for ann"));
  }

  @Test
  void an_unknown_step_or_id_is_rejected_immediately() throws Exception {
    start(order(1).then(hold).build());

    assertThatIllegalArgumentException()
        .isThrownBy(() -> asked.result(ID, card, LONG))
        .withMessageStartingWith("step: card (expected");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> asked.result(new TxId("order-2"), hold, LONG))
        .withMessageContaining("order-2");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> asked.result(ID, hold, Duration.ofMillis(-1)))
        .withMessageStartingWith("wait:");
  }

  @Test
  void a_success_that_is_being_undone_is_not_reported() throws Exception {
    var seat = steps.compensatable("seat", (_, _) -> {}, (_, _) -> gate.await());
    var pay =
        steps.pivot(
            "pay",
            (_, _) -> {
              throw new Refusal("declined");
            });
    start(order(1).then(seat).then(pay).build());
    await()
        .until(() ->
            asked.outcome(ID).orElseThrow() instanceof Outcome.Pending<?> pending
                && pending.direction() == Outcome.Direction.BACKWARD);
    assertUnfinished(asked.result(ID, seat, Duration.ZERO), Outcome.Pending.class);
    var paid = waitingFor(pay);

    gate.countDown();

    assertThat(paid.get()).isEqualTo(new Undone<>("pay refused: declined"));
    assertThat(asked.result(ID, seat, LONG)).isEqualTo(new Undone<>("pay refused: declined"));
  }

  @Test
  void a_parked_saga_ends_the_wait() throws Exception {
    var pay =
        steps.pivot(
            "pay",
            (_, _) -> {
              throw new IOException("unavailable");
            });
    start(order(1).then(hold).then(pay.retry(Retry.never())).build());
    var paid = waitingFor(pay);

    gate.countDown();

    assertUnfinished(paid.get(), Outcome.Parked.class);
    assertThat(asked.result(ID, hold, LONG)).isInstanceOf(Succeeded.class);
  }

  @Test
  void an_interrupt_or_a_shutdown_ends_the_wait() throws Exception {
    start(order(1).then(card).build());
    var closed = waitingFor(card);
    var interrupted = waitingFor(card);

    caller.interrupt();
    assertUnfinished(interrupted.get(), Outcome.Pending.class);
    asked.close();
    assertUnfinished(closed.get(), Outcome.Pending.class);
  }

  @Test
  void a_result_without_an_fsync_arrives_while_a_later_step_runs() throws Exception {
    var first = steps.compensatable("first", String.class, (_, _) -> "1", (_, _, _) -> {});
    start(order(1).then(first).then(hold).durability(Durability.START_DURABLE).build());

    assertThat(asked.result(ID, first, LONG)).isEqualTo(new Succeeded<>("1"));
  }
}
