package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.testsupport.Thrown;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests application-enlisted XA resources with each kind of vote and error code. */
@Timeout(300)
class EnlistedTest {
  @TempDir Path directory;
  private final ScriptedXaResource one = new ScriptedXaResource();
  private final ScriptedXaResource two = new ScriptedXaResource();
  private TransactionLog log;
  private TwoPhaseCoordinator coordinator;

  @BeforeEach
  void open() throws Exception {
    log = FileTransactionLog.open(directory, Banks.LOG);
    coordinator = TwoPhaseCoordinator.open(log, Banks.CONFIG, () -> 0);
  }

  @AfterEach
  void close() {
    coordinator.close();
    log.close();
  }

  private Outcome<TxId> commit(ScriptedXaResource... resources) throws XAException {
    TwoPhaseTransaction tx = coordinator.begin();
    for (ScriptedXaResource each : resources) {
      tx.enlist(each);
    }
    return tx.commit();
  }

  private long forced(TxId tx) {
    return log.read(tx).stream().filter(record -> record.force() == LogRecord.Force.FORCED).count();
  }

  @Test
  void two_resources_commit_in_two_phases_and_a_single_resource_in_one() throws Exception {
    Outcome<TxId> both = commit(one, two);
    assertThat(both).isInstanceOf(Outcome.Done.class);
    assertThat(one.calls).containsExactly("start", "end", "prepare", "commit");
    assertThat(two.calls).isEqualTo(one.calls);
    assertThat(forced(both.id())).isEqualTo(1);

    one.calls.clear();
    Outcome<TxId> alone = commit(one);
    assertThat(one.calls).containsExactly("start", "end", "commit one phase");
    assertThat(log.read(alone.id())).isEmpty();
  }

  @Test
  void a_resource_can_be_delisted_and_enlisted_again() throws Exception {
    TwoPhaseTransaction tx = coordinator.begin();
    tx.enlist(one);
    assertThat(tx.delist(one, XAResource.TMSUSPEND)).isTrue();
    assertThat(tx.delist(two, XAResource.TMSUCCESS)).isFalse();
    tx.enlist(one);
    assertThat(tx.delist(one, XAResource.TMSUCCESS)).isTrue();
    assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
    assertThat(one.calls).containsExactly("start", "end", "start", "end", "commit one phase");

    TwoPhaseTransaction failed = coordinator.begin();
    failed.enlist(two);
    assertThat(failed.delist(two, XAResource.TMFAIL)).isTrue();
    assertThat(failed.commit()).isInstanceOf(Outcome.Undone.class);
    assertThat(two.calls).endsWith("end", "rollback");
  }

  @Test
  void the_last_resource_commits_in_one_phase_if_all_others_are_read_only() throws Exception {
    one.votesReadOnly();
    Outcome<TxId> outcome = commit(one, two);
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    assertThat(two.calls).containsExactly("start", "end", "commit one phase");
    assertThat(forced(outcome.id())).isZero();
  }

  @Test
  void a_failed_prepare_rolls_back_all_branches() throws Exception {
    two.fails("prepare", XAException.XA_RBDEADLOCK);
    assertThat(commit(one, two)).isInstanceOf(Outcome.Undone.class);
    assertThat(one.calls).containsExactly("start", "end", "prepare", "rollback");
    assertThat(one.prepared).isEmpty();
  }

  /** After the decision, the list of prepared branches is trusted over the error code. */
  @ParameterizedTest
  @ValueSource(
      ints = {
        XAException.XAER_NOTA,
        XAException.XAER_RMERR,
        XAException.XAER_RMFAIL,
        XAException.XA_RETRY,
        0
      })
  void a_failed_commit_is_retried_while_the_branch_is_prepared(int code) throws Exception {
    two.fails("commit", code);
    assertThat(commit(one, two)).isInstanceOf(Outcome.Done.class);
    assertThat(two.prepared).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        XAException.XA_HEURRB,
        XAException.XA_HEURMIX,
        XAException.XA_HEURHAZ,
      })
  void a_heuristic_outcome_is_reported_as_a_hazard(int code) throws Exception {
    two.fails("commit", code);
    Outcome<TxId> outcome = commit(one, two);
    assertThat(outcome).isInstanceOf(Outcome.Hazard.class);
    List<String> facts = ((Outcome.Hazard<TxId>) outcome).facts();
    assertThat(facts.get(0)).contains("xa-1: CONFIRM");
    assertThat(facts.get(1)).contains("xa-2: CONFIRM_CONFLICT").contains("by itself");
    assertThat(one.calls).endsWith("commit");
  }

  @Test
  void a_heuristic_commit_that_matches_the_decision_is_forgotten() throws Exception {
    two.fails("commit", XAException.XA_HEURCOM);
    assertThat(commit(one, two)).isInstanceOf(Outcome.Done.class);
    assertThat(two.calls).endsWith("commit", "forget");
  }

  /** The outcome stays unknown, because XA cannot look up the result of a one-phase commit. */
  @Test
  void a_lost_response_to_a_one_phase_commit_is_a_hazard() throws Exception {
    one.fails("commit one phase", XAException.XAER_RMFAIL);
    Outcome<TxId> outcome = commit(one);
    assertThat(outcome).isInstanceOf(Outcome.Hazard.class);
    assertThat(((Outcome.Hazard<TxId>) outcome).facts().getFirst()).contains("unknown whether");
  }

  @Test
  void a_lost_commit_response_from_the_only_writer_is_a_hazard() throws Exception {
    one.votesReadOnly();
    two.fails("commit one phase", XAException.XAER_RMFAIL);
    Outcome<TxId> outcome = commit(one, two);
    assertThat(outcome).isInstanceOf(Outcome.Hazard.class);
    assertThat(((Outcome.Hazard<TxId>) outcome).facts())
        .anyMatch(f -> f.contains("unknown whether"));
  }

  @ParameterizedTest
  @CsvSource({",Hazard", "42704,Hazard", "57P01,Done", "08006,Done"})
  void rmerr_of_a_branch_that_is_gone_is_a_rollback_unless_the_connection_was_lost(
      @Nullable String state, String outcome) throws Exception {
    XAException failure = new XAException(XAException.XAER_RMERR);
    if (state != null) {
      failure.initCause(new SQLException("failed", state));
    }
    two.vanishes = failure;
    assertThat(commit(one, two).getClass().getSimpleName()).isEqualTo(outcome);
  }

  @Test
  void a_rollback_error_is_ignored_while_the_branch_is_still_prepared() throws Exception {
    two.fails("commit", XAException.XA_RBROLLBACK);
    assertThat(commit(one, two)).isInstanceOf(Outcome.Done.class);
  }

  @ParameterizedTest
  @EnumSource(Thrown.class)
  void anything_thrown_before_the_decision_rolls_all_back(Thrown kind) throws Exception {
    for (String call : List.of("end", "prepare")) {
      assertThat(commit(one.throwsAt("rollback", kind), two.throwsAt(call, kind)))
          .isInstanceOf(Outcome.Undone.class);
      assertThat(one.prepared).isEmpty();
      assertThat(two.calls).endsWith("rollback");
    }
  }

  @ParameterizedTest
  @EnumSource(Thrown.class)
  void anything_thrown_after_the_decision_repeats_only_that_commit(Thrown kind) throws Exception {
    assertThat(commit(one, two.throwsAt("commit", kind))).isInstanceOf(Outcome.Done.class);
    assertThat(one.calls).containsExactly("start", "end", "prepare", "commit");
    assertThat(two.prepared).isEmpty();

    one.fails("commit one phase", XAException.XA_HEURCOM).throwsAt("forget", kind);
    assertThat(commit(one)).isInstanceOf(Outcome.Done.class);
  }

  @ParameterizedTest
  @EnumSource(Thrown.class)
  void anything_thrown_by_the_work_is_rethrown_after_the_rollback(Thrown kind) {
    assertThatThrownBy(() ->
            coordinator.run(tx -> {
              tx.enlist(one);
              throw kind.raise();
            }))
        .hasMessage("injected");

    assertThat(one.calls).containsExactly("start", "end", "rollback");
  }
}
