package io.quorate.twopc.jta;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.wal.WalConfig;
import io.quorate.harness.Postgres;
import io.quorate.twopc.Participant;
import io.quorate.twopc.Sql;
import io.quorate.twopc.TwoPhaseCoordinator;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.Transaction;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests the JTA adapter on two PostgreSQL databases, both directly and through Spring. */
@Timeout(300)
class JtaTransactionsTest {
  @TempDir Path directory;
  private TransactionLog log;
  private TwoPhaseCoordinator coordinator;
  private JtaTransactions jta;
  private DataSource a;
  private DataSource b;
  private final List<String> callbacks = new ArrayList<>();

  @BeforeEach
  void open() throws Exception {
    Participant atA = Participant.postgres("a", Postgres.shared().newDatabase());
    Participant atB = Participant.postgres("b", Postgres.shared().newDatabase());
    log =
        FileTransactionLog.open(
            directory,
            FileLogConfig.defaults().withWal(WalConfig.defaults().segmentBytes(1 << 20)));
    coordinator = TwoPhaseCoordinator.open(log, "jta", atA, atB);
    jta = JtaTransactions.of(coordinator);
    a = jta.dataSource(atA);
    b = jta.dataSource(atB);
    for (DataSource each : List.of(a, b)) {
      Sql.execute(each, "create table note (text varchar(40) primary key)");
    }
  }

  @AfterEach
  void close() {
    coordinator.close();
    log.close();
  }

  private void write(String text) throws SQLException {
    Sql.execute(a, "insert into note values ('" + text + "')");
    Sql.execute(b, "insert into note values ('" + text + "')");
  }

  private Transaction currentTransaction() {
    return requireNonNull(jta.getTransaction());
  }

  private List<String> notes(DataSource from) throws SQLException {
    return Sql.texts(from, "select text from note order by 1");
  }

  private Synchronization listening(String name) {
    return new Synchronization() {
      @Override
      public void beforeCompletion() {
        callbacks.add(name + " before");
      }

      @Override
      public void afterCompletion(int status) {
        callbacks.add(name + " after " + status);
      }
    };
  }

  @Test
  void a_transaction_commits_or_rolls_back_in_both_databases() throws Exception {
    jta.begin();
    assertThat(jta.getStatus()).isEqualTo(Status.STATUS_ACTIVE);
    assertThatThrownBy(jta::begin).isInstanceOf(NotSupportedException.class);
    write("kept");
    assertThat(notes(a)).containsExactly("kept");
    jta.commit();
    assertThat(jta.getStatus()).isEqualTo(Status.STATUS_NO_TRANSACTION);

    jta.begin();
    write("gone");
    jta.rollback();
    assertThatThrownBy(jta::commit).isInstanceOf(IllegalStateException.class);

    jta.begin();
    write("marked");
    jta.setRollbackOnly();
    assertThat(jta.getRollbackOnly()).isTrue();
    assertThatThrownBy(jta::commit)
        .isInstanceOf(RollbackException.class)
        .hasMessageContaining("marked by the application");
    assertThat(notes(a)).containsExactly("kept");
    assertThat(notes(b)).containsExactly("kept");
  }

  @Test
  void synchronizations_run_in_order_and_can_veto_the_commit() throws Exception {
    jta.begin();
    jta.registerInterposedSynchronization(listening("cache"));
    currentTransaction().registerSynchronization(listening("bean"));
    jta.putResource("key", "value");
    assertThat(jta.getResource("key")).isEqualTo("value");
    assertThat(jta.getTransactionKey()).isNotNull();
    jta.commit();
    assertThat(callbacks)
        .containsExactly("bean before", "cache before", "cache after 3", "bean after 3");

    jta.begin();
    write("refused");
    currentTransaction()
        .registerSynchronization(
            new Synchronization() {
              @Override
              public void beforeCompletion() {
                throw new IllegalArgumentException("not like this");
              }

              @Override
              public void afterCompletion(int status) {
                callbacks.add("refused after " + status);
              }
            });
    assertThatThrownBy(jta::commit)
        .isInstanceOf(RollbackException.class)
        .hasRootCauseMessage("not like this");
    assertThat(callbacks).endsWith("refused after 4");
    assertThat(notes(a)).isEmpty();
  }

  @Test
  void a_suspended_transaction_can_be_resumed() throws Exception {
    jta.begin();
    write("outer");
    Transaction outer = requireNonNull(jta.suspend());
    assertThat(jta.getStatus()).isEqualTo(Status.STATUS_NO_TRANSACTION);
    assertThat(notes(a)).isEmpty();
    jta.begin();
    write("inner");
    assertThatThrownBy(() -> jta.resume(outer)).isInstanceOf(IllegalStateException.class);
    jta.commit();
    jta.resume(outer);
    jta.rollback();
    assertThat(notes(b)).containsExactly("inner");
    assertThatThrownBy(() -> jta.resume(outer)).isInstanceOf(InvalidTransactionException.class);
  }

  @Test
  void works_with_springs_jta_transaction_manager() throws Exception {
    JtaTransactionManager manager = new JtaTransactionManager(jta, jta);
    manager.afterPropertiesSet();
    assertThat(manager.getTransactionSynchronizationRegistry()).isSameAs(jta);
    TransactionTemplate required = new TransactionTemplate(manager);
    TransactionTemplate requiresNew = new TransactionTemplate(manager);
    requiresNew.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    JdbcTemplate atA = new JdbcTemplate(a);
    JdbcTemplate atB = new JdbcTemplate(b);

    required.executeWithoutResult(status -> {
      atA.update("insert into note values (?)", "spring");
      atB.update("insert into note values (?)", "spring");
      requiresNew.executeWithoutResult(inner -> atA.update("insert into note values ('apart')"));
    });
    assertThat(notes(a)).containsExactly("apart", "spring");
    assertThat(notes(b)).containsExactly("spring");

    assertThatThrownBy(() ->
            required.executeWithoutResult(status -> {
              atA.update("delete from note");
              atB.update("insert into note values ('spring')");
            }))
        .hasMessageContaining("duplicate key");
    assertThatThrownBy(() ->
            required.executeWithoutResult(status -> {
              atA.update("delete from note");
              assertThatThrownBy(() -> atB.update("insert into note values ('spring')"))
                  .hasMessageContaining("duplicate key");
            }))
        .as("a swallowed error is detected at commit")
        .isInstanceOf(UnexpectedRollbackException.class);
    assertThat(notes(a)).containsExactly("apart", "spring");
  }
}
