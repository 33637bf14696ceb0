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

/** Tests the JTA rules for synchronization callbacks and heuristic outcomes. */
@Timeout(300)
class SynchronizationTest {
  @RegisterExtension final AutoCloser opened = new AutoCloser();
  @TempDir Path directory;

  private final ScriptedXaResource resource = new ScriptedXaResource();
  private final List<String> calls = new ArrayList<>();
  private JtaTransactions jta;
  private Transaction tx;

  @BeforeEach
  void begin() throws Exception {
    jta =
        JtaTransactions.of(
            opened.add(
                TwoPhaseCoordinator.open(
                    opened.add(FileTransactionLog.open(directory, Banks.LOG)), Banks.CONFIG)));
    jta.begin();
    tx = requireNonNull(jta.getTransaction());
    tx.enlistResource(resource);
  }

  /**
   * Creates a synchronization that turns any exception from a callback into an {@link
   * AssertionError}.
   */
  private static Synchronization synchronization(Executable before, Executable after) {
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
  void a_failing_synchronization_causes_a_rollback_and_the_others_are_still_notified()
      throws Exception {
    tx.registerSynchronization(
        synchronization(SynchronizationTest::fail, SynchronizationTest::fail));
    tx.registerSynchronization(synchronization(() -> {}, () -> calls.add("after")));
    assertThatThrownBy(jta::commit)
        .isInstanceOf(RollbackException.class)
        .hasCauseInstanceOf(AssertionError.class);
    assertThat(resource.calls).endsWith("rollback");
    assertThat(calls).containsExactly("after");
  }

  @Test
  void a_synchronization_registered_by_an_interposed_one_is_called() throws Exception {
    jta.registerInterposedSynchronization(
        synchronization(
            () -> tx.registerSynchronization(synchronization(() -> calls.add("late"), () -> {})),
            () -> {}));
    jta.commit();
    assertThat(calls).containsExactly("late");
  }

  @Test
  void after_completion_may_suspend_resume_and_begin() throws Exception {
    tx.registerSynchronization(
        synchronization(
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
  void heuristic_rollback_is_thrown_only_if_all_branches_rolled_back(boolean all) throws Exception {
    tx.enlistResource(new ScriptedXaResource().fails("commit", XAException.XA_HEURRB));
    if (all) {
      resource.fails("commit", XAException.XA_HEURRB);
    }
    assertThatThrownBy(jta::commit)
        .isInstanceOf(all ? HeuristicRollbackException.class : HeuristicMixedException.class);
  }
}
