package io.quorate.testkit.barrier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.internal.tx.call.DueTimes;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.BarrierGc;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.testkit.linearizability.History;
import io.quorate.testkit.log.FaultyDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that work given as {@link SqlChanges} has the same guarantees as work given as a callback.
 */
public abstract class BarrierStatements extends BarrierFailures {

  private Verdict perform(DataSource source, BranchRef ref, SqlChanges work) {
    return barrier.execute(source, ref, work.answering(("did " + ref.phase()).getBytes(UTF_8)));
  }

  /** Like {@link #execute}, but passes the work as SQL statements. */
  Verdict perform(DataSource source, BranchRef ref) {
    return perform(source, ref, shop.effect(ref));
  }

  private Verdict perform(BranchRef ref, SqlChanges work) {
    return perform(shop.dataSource(), ref, work);
  }

  private Verdict perform(BranchRef ref) {
    return perform(shop.dataSource(), ref);
  }

  private static String describe(Verdict verdict) {
    return verdict instanceof Verdict.Ok(byte[] answer)
        ? "Ok " + new String(answer, UTF_8)
        : verdict.toString();
  }

  /**
   * Makes the same call twice, and garbage-collects the barrier's rows up to a watermark before
   * each attempt. All times are days after the transaction's start: {@code action} is when the TRY
   * became due, and {@code call} is when the tested call did. {@code wasTried} is whether the TRY
   * really ran, and {@code isDone} whether the coordinator recorded its success.
   */
  @ParameterizedTest
  @CsvSource({
    // phase, action due, was tried, is done, call due, two watermarks, effects, last verdict is Ok
    "TRY,    45, false, false, 45, 15, 45, TRY,        true",
    "TRY,    45, false, false, 45, 15, 46, TRY,        false",
    "CANCEL, 0,  true,  true,  45, 0,  45, TRY CANCEL, true",
    "CANCEL, 0,  true,  true,  45, 15, 45, TRY CANCEL, true",
    "CANCEL, 0,  true,  true,  45, 15, 46, TRY CANCEL, false",
    "CANCEL, 0,  true,  false, 45, 15, 15, TRY,        false",
    "CANCEL, 44, false, false, 45, 15, 45, '',         true",
    "CANCEL, 44, false, true,  45, 15, 15, '',         false"
  })
  void the_age_of_a_call_counts_from_when_it_became_due(
      Phase phase,
      int action,
      boolean wasTried,
      boolean isDone,
      int call,
      int firstWatermark,
      int secondWatermark,
      String effects,
      boolean isOk)
      throws SQLException {
    perform(due(ref("newest", Phase.TRY, FIRST), 100, 100, false));
    if (wasTried) {
      perform(due(ref(Phase.TRY), action, action, false));
    }
    BranchRef ref = due(ref(phase), call, action, isDone);

    BarrierGc.of(barrier).collect(shop.dataSource(), day(firstWatermark), 100);
    perform(ref);
    BarrierGc.of(barrier).collect(shop.dataSource(), day(secondWatermark), 100);

    assertThat(perform(ref) instanceof Verdict.Ok).isEqualTo(isOk);
    assertThat(shop.effects(ref)).isEqualTo(effects);
  }

  private static BranchRef due(BranchRef ref, int call, int action, boolean isDone) {
    new DueTimes(day(call), day(action), isDone).attachTo(ref);
    return ref;
  }

  private static Instant day(int number) {
    return STARTED.plus(Duration.ofDays(number));
  }

  @ParameterizedTest
  @EnumSource(History.class)
  void statements_and_callbacks_give_the_same_verdicts_in_every_state(History history)
      throws SQLException {
    for (Phase phase : Phase.values()) {
      for (Epoch epoch : new Epoch[] {FIRST, new Epoch("older", 3), new Epoch("newer", 9)}) {
        BranchRef code = ref(phase + "-code-" + epoch.number(), phase, epoch);
        BranchRef sql = ref(phase + "-sql-" + epoch.number(), phase, epoch);
        for (Phase before : history.phases) {
          assertThat(describe(perform(ref(sql.tx().value(), before, FIRST))))
              .isEqualTo(
                  describe(execute(shop.dataSource(), ref(code.tx().value(), before, FIRST))));
        }
        for (int again = 0; again < 2; again++) {
          assertThat(describe(perform(sql))).isEqualTo(describe(execute(shop.dataSource(), code)));
          assertThat(shop.state(sql)).isEqualTo(shop.state(code));
          assertThat(shop.epoch(sql)).isEqualTo(shop.epoch(code));
          assertThat(shop.effects(sql)).isEqualTo(shop.effects(code));
        }
      }
    }
  }

  @Test
  void or_refuse_rolls_back_and_refuses_the_try_if_no_row_matches() throws SQLException {
    SqlChanges none =
        shop.effect(ref(Phase.TRY))
            .then("delete from " + shop.table() + "_effects where tx = ?", "nobody");
    assertThat(perform(ref(Phase.TRY), none.orRefuse("no stock")))
        .isEqualTo(new Verdict.No("no stock"));
    assertThat(shop.state(ref(Phase.TRY))).isEqualTo(Shop.REFUSED);
    assertThat(shop.effects(ref(Phase.TRY))).isEmpty();
    assertThat(perform(ref(Phase.TRY))).as("a duplicate try").isEqualTo(new Verdict.No("no stock"));
    assertThat(shop.effects(ref(Phase.TRY))).isEmpty();
  }

  @Test
  void a_statement_that_does_not_change_exactly_one_row_is_rolled_back() throws SQLException {
    for (String which : new String[] {"id < 0", "id < 2"}) {
      String update = "update " + shop.table() + "_account set spent = spent + 1 where " + which;
      Verdict verdict = perform(ref(Phase.TRY), shop.effect(ref(Phase.TRY)).then(update));
      assertThat(verdict)
          .isInstanceOfSatisfying(
              Verdict.Unknown.class,
              unknown -> assertThat(unknown.cause()).contains("rows changed (expected: 1)", which));
      assertThat(shop.state(ref(Phase.TRY))).isZero();
      assertThat(shop.effects(ref(Phase.TRY))).isEmpty();
    }
    assertThat(perform(ref(Phase.TRY))).isInstanceOf(Verdict.Ok.class);
  }

  @Test
  void empty_work_still_advances_the_barrier_row() throws SQLException {
    assertThat(describe(perform(ref(Phase.TRY), SqlChanges.none()))).isEqualTo("Ok did TRY");
    assertThat(describe(perform(ref(Phase.CONFIRM), SqlChanges.none())))
        .isEqualTo("Ok did CONFIRM");
    assertThat(shop.state(ref(Phase.TRY))).isEqualTo(Shop.CONFIRMED);
  }

  @Test
  void a_lost_response_to_statements_is_unknown_and_a_retry_resolves_it() throws SQLException {
    FaultyDataSource faulty = new FaultyDataSource(shop.dataSource(), () -> Duration.ZERO);
    faulty.onCommit((connection, commit) -> {
      commit.run();
      throw new SQLException("connection lost after the commit", "08006");
    });
    for (Phase phase : new Phase[] {Phase.TRY, Phase.CONFIRM}) {
      BranchRef ref = ref(phase);
      assertThat(perform(faulty, ref)).isInstanceOf(Verdict.Unknown.class);
      String once = shop.effects(ref);
      assertThat(once).endsWith(phase.name());
      assertThat(perform(ref)).isInstanceOf(Verdict.Ok.class);
      assertThat(shop.effects(ref)).isEqualTo(once);
    }
  }

  @Test
  void statements_work_with_a_pool_that_disables_autocommit() throws SQLException {
    HikariConfig config = new HikariConfig();
    config.setDataSource(shop.dataSource());
    config.setAutoCommit(false);
    config.setMaximumPoolSize(1);
    try (HikariDataSource pool = new HikariDataSource(config)) {
      for (Phase phase : new Phase[] {Phase.TRY, Phase.CONFIRM, Phase.CANCEL}) {
        Verdict expected = execute(shop.dataSource(), ref("code", phase, FIRST));
        assertThat(describe(perform(pool, ref("sql", phase, FIRST)))).isEqualTo(describe(expected));
        assertThat(shop.effects(ref("sql", phase, FIRST)))
            .isEqualTo(shop.effects(ref("code", phase, FIRST)));
        try (Connection next = pool.getConnection()) {
          assertThat(next.getAutoCommit()).isFalse();
        }
      }
    }
  }

  @Test
  void statements_of_a_garbage_collected_branch_are_rejected() throws SQLException {
    Instant now = Instant.now();
    BranchRef old =
        new BranchRef(new TxId("old"), "stock", Phase.TRY, 1, FIRST, now.minus(Duration.ofDays(3)));
    assertThat(perform(old)).isInstanceOf(Verdict.Ok.class);
    assertThat(BarrierGc.of(barrier).collect(shop.dataSource(), Duration.ofDays(2), 10))
        .isEqualTo(1);
    assertThat(perform(old)).isNotInstanceOf(Verdict.Ok.class);
    assertThat(shop.effects(old)).isEqualTo("TRY");
    assertThat(shop.state(old)).isZero();
  }
}
