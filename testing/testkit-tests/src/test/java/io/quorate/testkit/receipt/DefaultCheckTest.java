package io.quorate.testkit.receipt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.core.internal.tx.call.Check;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.testkit.receipt.Orders.Protocol;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A failure that Quorate has seen decides a step without a check, on every transport. */
@Tag("integration")
@Timeout(300)
@ParameterizedClass
@MethodSource("paths")
final class DefaultCheckTest {
  private static final Verdict OK = new Verdict.Ok(new byte[0]);

  @TempDir Path directory;
  private final Protocol protocol;
  private final Transport transport;
  private final List<Phase> calls = new CopyOnWriteArrayList<>();
  private final Bank bank = Bank.withLimit(9);
  private final Bank declining = Bank.withLimit(0);

  DefaultCheckTest(Protocol protocol, Transport transport) {
    this.protocol = protocol;
    this.transport = transport;
  }

  static Stream<Arguments> paths() {
    return Stream.of(Protocol.values())
        .flatMap(each -> Stream.of(Transport.values()).map(way -> arguments(each, way)));
  }

  /** Runs an order on a new log, with a step that passes the handler's verdict to a function. */
  private Outcome<?> run(
      Check check,
      boolean isSoldOut,
      Function<BranchRef, Verdict> handler,
      Function<Verdict, Verdict> step)
      throws Exception {
    Path log = directory.resolve(UUID.randomUUID().toString());
    try (var link = transport.to(handler.compose(this::counted));
        var orders = Orders.open(protocol, log, check, isSoldOut, link.call().andThen(step))) {
      return orders.run().call();
    }
  }

  private Outcome<?> run(boolean isSoldOut, Function<BranchRef, Verdict> handler) throws Exception {
    return run(new Check.Default(), isSoldOut, handler, Function.identity());
  }

  private BranchRef counted(BranchRef ref) {
    calls.add(ref.phase());
    return ref;
  }

  private static void assertParked(Outcome<?> outcome, String... why) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Parked.class, parked -> assertThat(parked.why()).contains(why));
  }

  private static void assertUndone(Outcome<?> outcome, String why) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Undone.class, undone -> assertThat(undone.why()).endsWith(why));
  }

  @Test
  void a_healthy_order_is_done() throws Exception {
    assertThat(run(false, bank::call)).isInstanceOf(Outcome.Done.class);
    assertThat(bank.charged()).isOne();
  }

  /** A proxy's success looks the same to the coordinator. */
  @Test
  void only_local_code_may_succeed_without_a_receipt() throws Exception {
    Outcome<?> outcome = run(false, ref -> OK);

    if (transport == Transport.LOCAL) {
      assertThat(outcome).isInstanceOf(Outcome.Done.class);
    } else {
      assertParked(outcome, "without a receipt");
    }
    assertThat(run(new Check.Unchecked(), false, ref -> OK, Function.identity()))
        .isInstanceOf(Outcome.Done.class);
  }

  @Test
  void a_decline_counts_although_the_step_drops_it() throws Exception {
    assertUndone(run(new Check.Default(), false, declining::call, dropped -> OK), "declined");
    assertThat(calls).containsExactly(Phase.TRY);
  }

  @Test
  void an_unchecked_step_may_tolerate_a_decline() throws Exception {
    Function<BranchRef, Verdict> tries = ref -> ref.phase() == Phase.TRY ? declining.call(ref) : OK;

    assertThat(run(new Check.Unchecked(), false, tries, tolerated -> OK))
        .isInstanceOf(Outcome.Done.class);
  }

  @Test
  void a_decline_counts_although_the_handler_drops_it() throws Exception {
    assertUndone(run(false, ref -> dropping(declining.call(ref))), "declined");
  }

  private static Verdict dropping(Verdict unused) {
    return OK;
  }

  @Test
  void a_refund_that_fails_is_not_undone_although_its_verdict_is_dropped() throws Exception {
    bank.rejectRefunds();

    assertParked(run(true, ref -> dropping(bank.call(ref))), "not done");
    assertThat(calls).containsExactly(Phase.TRY, Phase.CANCEL, Phase.CANCEL, Phase.CANCEL);
    assertThat(bank.charged()).isOne();
  }

  @Test
  void a_dropped_decline_beside_a_charge_is_never_done() throws Exception {
    Function<BranchRef, Verdict> both =
        ref -> {
          Verdict first = bank.call(ref);
          return ref.phase() == Phase.TRY ? dropping(declining.call(ref)) : first;
        };

    assertThat(run(false, both)).isInstanceOf(Outcome.Undone.class);
    assertThat(bank.charged()).isZero();
  }

  @Test
  void a_refusal_after_a_charge_is_compensated_if_another_change_has_failed() throws Exception {
    Function<BranchRef, Verdict> both =
        ref -> {
          Verdict first = bank.call(ref);
          return ref.phase() == Phase.TRY ? declining.call(ref) : first;
        };

    assertThat(run(false, both)).isInstanceOf(Outcome.Undone.class);
    assertThat(calls).containsExactly(Phase.TRY, Phase.CANCEL);
    assertThat(bank.charged()).isZero();
  }

  @Test
  void a_refusal_after_the_only_change_has_applied_parks() throws Exception {
    assertParked(
        run(false, ref -> bank.call(ref) instanceof Verdict.Ok ? new Verdict.No("sold out") : OK),
        "success was not confirmed: refused after its change was applied: ",
        " has committed its work, and the step then refused (sold out). Undo any effect of that"
            + " work, then resolve the step with TAKE_AS_UNDONE. Throw the Refusal inside the"
            + " barrier's work");
    assertThat(calls).containsExactly(Phase.TRY);
  }

  @Test
  void a_refund_at_a_barrier_that_the_charge_did_not_pass_parks() throws Exception {
    assertParked(
        run(true, ref -> (ref.phase() == Phase.TRY ? bank : declining).call(ref)),
        "found nothing to undo, although the action succeeded");
    assertThat(bank.charged()).isOne();
  }

  @Test
  void a_handler_with_two_charges_at_one_barrier_is_never_done() throws Exception {
    Function<BranchRef, Verdict> twice =
        ref -> {
          Verdict first = bank.call(ref);
          return ref.phase() == Phase.TRY ? dropping(bank.call(ref)) : first;
        };

    assertUndone(run(false, twice), "charge has no known outcome after 3 attempts");
    assertThat(bank.charged()).isZero();
  }

  @Test
  void a_handler_that_repeats_its_call_once_loses_one_attempt() throws Exception {
    Function<BranchRef, Verdict> retrying =
        ref -> {
          Verdict first = bank.call(ref);
          return calls.size() == 1 ? bank.call(ref) : first;
        };

    assertThat(run(false, retrying)).isInstanceOf(Outcome.Done.class);
    assertThat(calls).filteredOn(Phase.TRY::equals).hasSize(2);
    assertThat(bank.charged()).isOne();
  }

  @Test
  void an_order_with_the_id_of_another_parks_although_its_verdict_is_dropped() throws Exception {
    assertThat(run(false, bank::call)).isInstanceOf(Outcome.Done.class);
    calls.clear();

    assertParked(run(true, ref -> dropping(bank.call(ref))), "id used by two transactions: ");
    assertThat(calls).containsExactly(Phase.TRY);
    assertThat(bank.charged()).isOne();
  }
}
