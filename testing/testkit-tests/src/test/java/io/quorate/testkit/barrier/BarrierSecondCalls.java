package io.quorate.testkit.barrier;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.Check;
import io.quorate.core.internal.tx.call.NamedWork;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.core.tx.remote.BranchReply;
import io.quorate.testkit.log.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Tests that a second call in one request fails, and that a repeated request does not. */
public abstract class BarrierSecondCalls extends BarrierOwnership {
  private static void assertSkipped(Verdict verdict, BranchRef ref) {
    assertThat(verdict)
        .isInstanceOfSatisfying(
            Verdict.Unknown.class,
            unknown ->
                assertThat(unknown.cause())
                    .endsWith(
                        "second call of the barrier skipped key=%s: its work did not run. Do all of the step's work on this database in one call"
                            .formatted(ref.key())));
  }

  private static void assertOk(Verdict verdict) {
    assertThat(verdict).isInstanceOf(Verdict.Ok.class);
  }

  @ParameterizedTest
  @EnumSource
  void a_second_call_fails_in_every_request_and_a_single_one_in_none(Entrance first)
      throws Exception {
    for (Entrance second : Entrance.values()) {
      for (Phase phase : List.of(Phase.TRY, Phase.CANCEL)) {
        BranchRef ref = ref(second.name(), phase, FIRST);
        for (int attempt = 0; attempt < 2; attempt++) {
          BranchRef request = received(ref);
          assertOk(call(first, request));
          assertSkipped(call(second, request), ref);
        }
        assertOk(call(second, received(ref)));
      }
      assertThat(shop.effects(ref(second.name(), Phase.TRY, FIRST))).isEqualTo("TRY CANCEL");
    }
  }

  @Test
  void a_second_call_fails_with_another_data_source_and_a_copy_of_the_reference() throws Exception {
    BranchRef request = received(ref(Phase.TRY));
    BranchReply reply =
        BranchReply.to(
            request,
            () -> {
              execute(shop.dataSource(), request);
              execute(new DelegatingDataSource(shop.dataSource()), ref(Phase.TRY));
            });

    assertSkipped(reply.verdict(), request);
  }

  @Test
  void a_step_loses_its_receipt_by_a_second_call() {
    BranchRef ref = ref(Phase.TRY);
    try (Attempt step = Attempt.ofStep(ref, new Check.Default())) {
      assertOk(call(Entrance.CALLBACK, ref));
      assertSkipped(call(Entrance.CALLBACK, ref), ref);

      assertThat(step.receipt()).contains(Receipt.ROLLED_BACK);
    }
  }

  @Test
  void each_request_that_is_served_on_a_steps_thread_may_make_its_call() throws Exception {
    try (Attempt step = Attempt.ofStep(ref(Phase.TRY), new Check.Default())) {
      for (int copy = 0; copy < 2; copy++) {
        assertOk(step.call(() -> call(Entrance.CALLBACK, received(step.ref()))));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void every_request_may_make_one_call_at_each_table(Entrance entrance) throws Exception {
    Barrier other = barrier(PostgresServer.uniqueName(shop.table() + "_"));
    try (Connection connection = shop.dataSource().getConnection()) {
      other.createTable(connection);
    }
    for (int attempt = 0; attempt < 2; attempt++) {
      BranchRef request = received(ref(Phase.TRY));
      assertOk(call(entrance, request));
      assertOk(entrance.call(other, shop.dataSource(), request, SqlChanges.none()));
    }
  }

  @Test
  void a_cancel_that_finds_nothing_to_undo_may_be_called_twice() throws Exception {
    BranchRef request = received(ref(Phase.CANCEL));

    for (Entrance entrance : Entrance.values()) {
      assertOk(call(entrance, request));
    }
  }

  @Test
  void work_with_an_equal_name_is_a_retry_until_other_work_is_skipped() throws Exception {
    BranchRef request = received(ref(Phase.TRY));

    assertOk(callNamed(request, "lamp"));
    assertOk(callNamed(request, "lamp"));
    assertSkipped(callNamed(request, "desk"), request);
    assertSkipped(callNamed(request, "lamp"), request);
    assertThat(shop.effects(request)).isEqualTo("TRY");
  }

  private Verdict callNamed(BranchRef ref, String item) {
    Function<byte[], byte[]> same = Function.identity();
    var work = new NamedWork<>(new Object[] {"reserve", new String[] {item}}, shop.effect(ref));
    try (Connection connection = shop.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      Verdict verdict = barrier.run(connection, ref, same, same, work).toVerdict(same);
      connection.commit();
      return verdict;
    } catch (SQLException failure) {
      return Verdict.Unknown.of(failure);
    }
  }
}
