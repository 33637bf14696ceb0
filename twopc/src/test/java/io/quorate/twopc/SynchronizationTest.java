package io.quorate.twopc;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.twopc.jta.JtaTransactions;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.Transaction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What Jakarta Transactions asks of callbacks and of heuristic results. */
@Timeout(300)
class SynchronizationTest {
  @RegisterExtension final Opened opened = new Opened();
  @TempDir Path directory;

  private final Scripted resource = new Scripted();
  private final List<String> calls = new ArrayList<>();
  private JtaTransactions jta;
  private Transaction tx;

  @BeforeEach
  void begin() throws Exception {
    jta =
        JtaTransactions.of(
            opened.add(
                TwoPhaseCoordinator.open(
                    opened.add(FileTransactionLog.open(directory)), Banks.CONFIG)));
    jta.begin();
    tx = requireNonNull(jta.getTransaction());
    tx.enlistResource(resource);
  }

  /** What a callback throws becomes an {@link AssertionError}. */
  private static Synchronization at(Executable before, Executable after) {
    return new Synchronization() {
      @Override
      public void beforeCompletion() {
        assertThatCode(before::execute).doesNotThrowAnyException();
      }

      @Override
      public void afterCompletion(int status) {
        assertThatCode(after::execute).doesNotThrowAnyException();
      }
    };
  }

  private static void fail() {
    throw new AssertionError("a check");
  }

  @Test
  void an_error_before_rolls_back_and_one_after_stops_no_other_callback() throws Exception {
    tx.registerSynchronization(at(SynchronizationTest::fail, SynchronizationTest::fail));
    tx.registerSynchronization(at(() -> {}, () -> calls.add("after")));
    assertThatThrownBy(jta::commit)
        .isInstanceOf(RollbackException.class)
        .hasCauseInstanceOf(AssertionError.class);
    assertThat(resource.asked).endsWith("rollback");
    assertThat(calls).containsExactly("after");
  }

  @Test
  void one_that_an_interposed_one_registers_is_called() throws Exception {
    jta.registerInterposedSynchronization(
        at(() -> tx.registerSynchronization(at(() -> calls.add("late"), () -> {})), () -> {}));
    jta.commit();
    assertThat(calls).containsExactly("late");
  }

  @Test
  void after_completion_may_suspend_resume_and_begin() throws Exception {
    tx.registerSynchronization(
        at(
            () -> {},
            () -> {
              Transaction over = requireNonNull(jta.suspend());
              jta.begin();
              jta.commit();
              jta.resume(over);
              jta.begin();
              jta.commit();
              assertThat(jta.getTransaction()).isSameAs(tx);
              jta.begin();
              calls.add("begun");
            }));
    jta.commit();
    assertThat(calls).containsExactly("begun");
    assertThat(jta.getStatus()).isEqualTo(Status.STATUS_ACTIVE);
    jta.rollback();
    assertThat(jta.getTransaction()).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void heuristic_rollback_is_told_only_if_all_have_rolled_back(boolean all) throws Exception {
    tx.enlistResource(new Scripted().fails("commit", XAException.XA_HEURRB));
    if (all) {
      resource.fails("commit", XAException.XA_HEURRB);
    }
    assertThatThrownBy(jta::commit)
        .isInstanceOf(all ? HeuristicRollbackException.class : HeuristicMixedException.class);
  }
}
