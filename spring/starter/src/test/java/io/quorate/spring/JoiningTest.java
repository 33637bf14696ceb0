package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.codec.PayloadException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.runtime.ReusedIdException;
import io.quorate.harness.Postgres;
import io.quorate.saga.Step;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A start or a signal takes effect or throws, in the same way on the real log and in a test
 * context.
 */
@ParameterizedClass
@CsvSource({"jdbc,true", "jdbc,false", "jpa,false", "test,false"})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class JoiningTest {
  private static final Step<String, String> APPROVAL =
      Step.on(String.class).await("approval", String.class, Duration.ofDays(1));

  @Configuration(proxyBeanMethods = false)
  @Import(SagasTest.Shop.class)
  static class Production {
    @Bean(defaultCandidate = false)
    DataSourceTransactionManager elsewhere() {
      return new DataSourceTransactionManager(Postgres.shared().dataSource());
    }
  }

  @AutoConfigureSagas
  @Import(Production.class)
  static class InMemory {}

  enum Callback {
    BEFORE_COMMIT,
    BEFORE_COMPLETION,
    AFTER_COMMIT,
    AFTER_COMPLETION
  }

  @Parameter(0)
  String kind = "";

  @Parameter(1)
  boolean autoCommit;

  private Applications applications;
  private ApplicationContext context;
  private Sagas sagas;
  private String id = "";

  @BeforeParameterizedClassInvocation
  void open() {
    applications = new Applications();
    context =
        applications.start(
            kind.equals("test") ? InMemory.class : Production.class,
            kind.equals("jpa") ? Applications.JPA : Applications.JDBC,
            "spring.datasource.hikari.auto-commit=" + autoCommit);
    sagas = context.getBean(Sagas.class);
  }

  @AfterParameterizedClassInvocation
  void close() {
    applications.close();
  }

  @BeforeEach
  void nextId() {
    id = UUID.randomUUID().toString();
  }

  private void start(String input) {
    sagas.start(sagas.definition("order", String.class), id, input);
  }

  private void startAndApprove() {
    start("large");
    sagas.signal(id, APPROVAL, "yes");
  }

  private TransactionTemplate transaction(Propagation propagation) {
    return new TransactionTemplate(
        context.getBean("transactionManager", PlatformTransactionManager.class),
        new DefaultTransactionDefinition(propagation.value()));
  }

  private void within(Propagation propagation, Runnable code) {
    transaction(propagation).executeWithoutResult(status -> code.run());
  }

  private void during(Callback phase, Runnable code) {
    within(Propagation.REQUIRED, () -> register(phase, code));
  }

  private static void register(Callback phase, Runnable code) {
    Consumer<Callback> at =
        now -> {
          if (now == phase) {
            code.run();
          }
        };
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            at.accept(Callback.BEFORE_COMMIT);
          }

          @Override
          public void beforeCompletion() {
            at.accept(Callback.BEFORE_COMPLETION);
          }

          @Override
          public void afterCommit() {
            at.accept(Callback.AFTER_COMMIT);
          }

          @Override
          public void afterCompletion(int status) {
            at.accept(Callback.AFTER_COMPLETION);
          }

          @Override
          public int getOrder() {
            return HIGHEST_PRECEDENCE;
          }
        });
  }

  private void assertDone() {
    assertThat(sagas.outcome(id)).isPresent();
    assertThat(Applications.awaitOutcome(sagas, id)).isInstanceOf(Outcome.Done.class);
  }

  @ParameterizedTest
  @EnumSource
  void a_start_and_a_signal_are_durable_in_every_phase(Callback phase) {
    during(phase, this::startAndApprove);
    assertDone();

    nextId();
    during(phase, () -> within(Propagation.REQUIRED, this::startAndApprove));
    assertDone();
  }

  @ParameterizedTest
  @EnumSource
  void a_new_transaction_within_a_callback_is_joined(Callback phase) {
    during(
        phase,
        () ->
            transaction(Propagation.REQUIRES_NEW)
                .executeWithoutResult(status -> {
                  start("small");
                  status.setRollbackOnly();
                }));
    assertThat(sagas.outcome(id)).isEmpty();

    during(phase, () -> within(Propagation.REQUIRES_NEW, this::startAndApprove));
    assertDone();
  }

  @Test
  void a_connection_that_will_not_commit_is_not_joined() {
    var elsewhere =
        new TransactionTemplate(context.getBean("elsewhere", PlatformTransactionManager.class));
    Runnable start =
        () ->
            elsewhere.executeWithoutResult(status -> {
              context.getBean(JdbcClient.class).sql("select 1").query().singleValue();
              start("small");
            });
    var noBean =
        new TransactionTemplate(
            new DataSourceTransactionManager(context.getBean(DataSource.class)));

    assertThatThrownBy(start::run).hasMessageContaining("does not cover");
    assertThatThrownBy(() -> during(Callback.AFTER_COMMIT, start))
        .hasMessageContaining("does not cover");
    assertThatThrownBy(() ->
            noBean.executeWithoutResult(
                status -> register(Callback.AFTER_COMMIT, () -> start("small"))))
        .hasMessageContaining("may have ended");
    assertThat(sagas.outcome(id)).isEmpty();
  }

  @Test
  void mistakes_are_reported_before_the_commit() {
    within(
        Propagation.REQUIRED,
        () -> {
          assertThatThrownBy(() -> sagas.signal(id, APPROVAL, "yes"))
              .isInstanceOf(IllegalArgumentException.class);
          assertThatThrownBy(() -> sagas.start(sagas.definition("order", Integer.class), id, 7))
              .isInstanceOf(PayloadException.class);
          assertThatThrownBy(() -> sagas.definition("odrer", String.class))
              .hasMessage("name: odrer (expected: one of [order])");
          startAndApprove();
          assertThatThrownBy(() -> start("small")).isInstanceOf(ReusedIdException.class);
          assertThatThrownBy(() -> sagas.signal(id, APPROVAL, "no"))
              .isInstanceOf(RequestRefusedException.class);
        });
    assertDone();
    within(
        Propagation.REQUIRED,
        () -> assertThatThrownBy(() -> start("small")).isInstanceOf(ReusedIdException.class));
  }

  @Test
  void a_read_only_transaction_cannot_start_a_saga() {
    TransactionTemplate readOnly = transaction(Propagation.REQUIRED);
    readOnly.setReadOnly(true);

    assertThatThrownBy(() -> readOnly.executeWithoutResult(status -> start("small")))
        .isInstanceOf(LogUnavailableException.class)
        .hasMessageContaining("read-only");
  }

  @Test
  void a_start_is_rolled_back_with_its_savepoint() {
    var jdbc =
        new TransactionTemplate(
            new DataSourceTransactionManager(context.getBean(DataSource.class)),
            new DefaultTransactionDefinition(Propagation.NESTED.value()));

    jdbc.executeWithoutResult(outer -> {
      jdbc.executeWithoutResult(inner -> {
        start("declined");
        inner.setRollbackOnly();
      });
      start("small");
      jdbc.executeWithoutResult(TransactionStatus::setRollbackOnly);
    });

    assertDone();
  }

  @ParameterizedTest
  @EnumSource
  void a_start_follows_the_logs_transaction_around_one_on_another_database(Callback phase) {
    var elsewhere =
        new TransactionTemplate(context.getBean("elsewhere", PlatformTransactionManager.class));

    transaction(Propagation.REQUIRED)
        .executeWithoutResult(outer -> {
          elsewhere.executeWithoutResult(inner -> register(phase, () -> start("small")));
          outer.setRollbackOnly();
        });

    assertThat(sagas.outcome(id)).isEmpty();
  }
}
