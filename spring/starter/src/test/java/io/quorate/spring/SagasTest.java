package io.quorate.spring;

import static io.quorate.spring.Applications.awaitOutcome;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.machine.TxObserver;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.harness.Postgres;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import io.quorate.spring.internal.branch.BranchRunners;
import io.quorate.tcc.TccCoordinator;
import io.quorate.twopc.Participant;
import io.quorate.twopc.TwoPhaseCoordinator;
import io.quorate.twopc.jta.JtaTransactions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Tests how the coordinators follow the application context's lifecycle and Spring's transactions.
 */
@Timeout(300)
class SagasTest {
  private static final Steps<String> STEPS = Step.on(String.class);
  private static final Step<String, String> APPROVAL =
      STEPS.await("approval", String.class, Duration.ofDays(1));

  private final Applications applications = new Applications();

  @AfterEach
  void close() {
    applications.close();
  }

  /** Depends on {@link Sagas}, and is used by a step. */
  static class Orders {
    final List<String> calls = new CopyOnWriteArrayList<>();
    final Sagas sagas;

    Orders(Sagas sagas) {
      this.sagas = sagas;
    }
  }

  static class Ledger {
    @Branch(Phase.TRY)
    String book(String input) {
      if (input.equals("declined")) {
        throw new Refusal("declined");
      }
      return "booked";
    }
  }

  @Configuration(proxyBeanMethods = false)
  @Import({Orders.class, Ledger.class})
  static class Shop {
    @Bean
    SagaDefinition<String> order(Orders orders, Ledger ledger) {
      return SagaDefinition.named("order", 1, String.class)
          .then(APPROVAL.when((call, input) -> input.equals("large")))
          .then(STEPS.pivot("book", (call, input) -> orders.calls.add(ledger.book(input))))
          .build();
    }
  }

  @SuppressWarnings("unchecked")
  private static SagaDefinition<String> order(ApplicationContext context) {
    return context.getBean("order", SagaDefinition.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {Applications.JDBC, Applications.JPA})
  void starts_and_signals_join_the_transaction_and_waiting_in_it_is_refused(String manager)
      throws Exception {
    var context = applications.start(Shop.class, manager);
    Sagas sagas = context.getBean(Sagas.class);
    TransactionTemplate transaction = context.getBean(TransactionTemplate.class);

    transaction.executeWithoutResult(status -> {
      sagas.start(order(context), "rolled-back", "small");
      status.setRollbackOnly();
    });
    transaction.executeWithoutResult(status -> {
      sagas.start(order(context), "committed", "large");
      sagas.start(order(context), "committed", "large");
      assertThat(sagas.outcome("committed")).isEmpty();
      assertThatThrownBy(() -> sagas.run(order(context), "waited", "small", ofMinutes(1)))
          .hasMessageContaining("run() was called within a transaction; call start()");
    });
    transaction.executeWithoutResult(status -> {
      sagas.signal("committed", APPROVAL, "no");
      status.setRollbackOnly();
    });
    transaction.executeWithoutResult(status -> sagas.signal("committed", APPROVAL, "yes"));

    assertThat(awaitOutcome(sagas, "committed")).isInstanceOf(Outcome.Done.class);
    assertThat(sagas.outcome("rolled-back")).isEmpty();
    assertThat(sagas.outcome("waited")).isEmpty();
    assertThat(context.getBean(Orders.class).calls).containsExactly("booked");
  }

  @Test
  void any_replica_reports_and_cancels_any_saga() throws Exception {
    var first = applications.start(Shop.class);
    Sagas sagas = first.getBean(Sagas.class);
    Sagas other = applications.start(Shop.class).getBean(Sagas.class);

    sagas.start(order(first), "large", "large");

    assertThat(other.cancel("large", "changed plans")).isEqualTo(Outcome.Direction.BACKWARD);
    assertThat(awaitOutcome(sagas, "large")).asString().contains("changed plans");
    assertThat(other.run(order(first), "bad", "declined", ofMinutes(5)))
        .asString()
        .contains("refused");
  }

  @Test
  void a_transaction_on_another_database_is_refused_and_a_finished_one_is_not_joined()
      throws Exception {
    var context = applications.start(Shop.class);
    Sagas sagas = context.getBean(Sagas.class);
    var elsewhere =
        new TransactionTemplate(new DataSourceTransactionManager(Postgres.shared().dataSource()));

    assertThatThrownBy(
            () -> elsewhere.executeWithoutResult(s -> sagas.start(order(context), "a", "small")))
        .hasMessageContaining("does not cover the primary DataSource");
    elsewhere.executeWithoutResult(status ->
        TransactionSynchronizationManager.registerSynchronization(
            new TransactionSynchronization() {
              @Override
              public void afterCompletion(int outcome) {
                sagas.start(order(context), "b", "small");
              }
            }));

    assertThat(awaitOutcome(sagas, "b")).isInstanceOf(Outcome.Done.class);
  }

  @Configuration(proxyBeanMethods = false)
  @Import(Shop.class)
  static class FailsToStart {
    @Bean
    Object last(SagaCoordinator coordinator, Sagas sagas, SagaDefinition<String> order) {
      sagas.start(order, "early", "small");
      assertThat(coordinator.holdsLog()).isFalse();
      return sagas.run(order, "early", "small", ofMinutes(1));
    }
  }

  @Test
  void no_saga_runs_before_the_context_is_ready() throws Exception {
    assertThatThrownBy(() -> applications.start(FailsToStart.class))
        .rootCause()
        .hasMessageContaining("run() was called before the context is ready");

    var next = applications.start(Shop.class, "spring.main.lazy-initialization=true");

    assertThat(awaitOutcome(next.getBean(Sagas.class), "early")).isInstanceOf(Outcome.Done.class);
    assertThat(next.getBean(Orders.class).calls).containsExactly("booked");
  }

  @Test
  void a_closed_context_has_left_the_group_before_its_pool_closed() {
    applications.start(Shop.class).close();

    var sql = JdbcClient.create(new DriverManagerDataSource(applications.url));
    assertThat(sql.sql("select count(*) from tx_member").query(Integer.class).single()).isZero();
  }

  @Configuration(proxyBeanMethods = false)
  @Import(Shop.class)
  static class AllCoordinators {
    @Bean
    io.quorate.tcc.Participant<String, String> seats() {
      return io.quorate.tcc.Participant.named("seats", String.class, String.class)
          .calls((ref, seat) -> new Verdict.Ok(seat.getBytes(UTF_8)));
    }

    @Bean
    Participant savings() {
      return bank("savings");
    }

    @Bean
    Participant checking() {
      return bank("checking");
    }

    private static Participant bank(String name) {
      var database = new DriverManagerDataSource(Applications.newDatabase());
      JdbcClient.create(database).sql(Account.TABLE).update();
      return Participant.postgres(name, database);
    }

    @Bean
    Transfers transfers(ObjectProvider<JtaTransactions> jta, List<Participant> banks) {
      return new Transfers(
          () -> banks.stream().map(jta.getObject()::dataSource).map(JdbcClient::create).toList());
    }
  }

  static class Transfers {
    private final Supplier<List<JdbcClient>> banks;

    Transfers(Supplier<List<JdbcClient>> banks) {
      this.banks = banks;
    }

    @Transactional("twoPhaseTransactionManager")
    void open(String id) {
      banks.get().forEach(bank -> bank.sql("insert into account values (?, 0)").param(id).update());
      if (id.equals("fails")) {
        throw new IllegalStateException(id);
      }
    }

    @Transactional
    boolean isLocal(DataSource dataSource) {
      return TransactionSynchronizationManager.hasResource(dataSource);
    }

    List<List<String>> accounts() {
      return banks.get().stream()
          .map(bank -> bank.sql("select id from account").query(String.class).list())
          .toList();
    }
  }

  @Test
  @SuppressWarnings("unchecked")
  void tcc_needs_only_participants_and_two_phase_commit_is_off_by_default() throws Exception {
    var context = applications.start(AllCoordinators.class);
    io.quorate.tcc.Participant<String, String> seats =
        context.getBean("seats", io.quorate.tcc.Participant.class);

    assertThat(
            context
                .getBean(TccCoordinator.class)
                .run(new TxId("t"), ofMinutes(1), seats.with("7A")))
        .isInstanceOf(Outcome.Done.class);
    assertThat(context.getBeansOfType(TwoPhaseCoordinator.class)).isEmpty();
    assertThat(context.getBeansOfType(PlatformTransactionManager.class)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {Applications.JDBC, Applications.JPA})
  void two_phase_commit_applies_only_where_it_is_named(String manager) {
    var context = applications.start(AllCoordinators.class, manager, "quorate.twopc.enabled=true");
    Transfers transfers = context.getBean(Transfers.class);

    transfers.open("opens");
    assertThatThrownBy(() -> transfers.open("fails")).hasMessage("fails");

    assertThat(transfers.accounts()).containsExactly(List.of("opens"), List.of("opens"));
    assertThat(transfers.isLocal(context.getBean(DataSource.class))).isTrue();
  }

  @Configuration(proxyBeanMethods = false)
  @Import(Shop.class)
  static class OwnBeans {
    final List<TxEvent> events = new CopyOnWriteArrayList<>();

    @Bean
    JdbcTransactionLog log(DataSource dataSource) {
      return JdbcTransactionLog.open(
          JdbcLogConfig.builder(dataSource).tablePrefix("own_").createTables(true).build());
    }

    @Bean
    RuntimeConfig config() {
      return RuntimeConfig.defaults().withOwner("own");
    }

    @Bean
    TxObserver observer() {
      return events::add;
    }
  }

  @Test
  void the_applications_beans_replace_those_of_the_starter() {
    var context = applications.start(OwnBeans.class);

    context.getBean(Sagas.class).run(order(context), "a", "small", ofMinutes(5));

    assertThat(
            context
                .getBean(JdbcClient.class)
                .sql("select owner from own_member")
                .query()
                .singleValue())
        .asString()
        .startsWith("own ");
    assertThat(context.getBean(OwnBeans.class).events).first().isInstanceOf(TxEvent.Began.class);
  }

  @Test
  void expired_barrier_rows_are_deleted() throws Exception {
    var context = applications.start(Shop.class);
    context.getBean(Sagas.class).run(order(context), "new", "small", ofMinutes(5));
    var old = new BranchRef(new TxId("old"), "b", Phase.TRY, 1, new Epoch("e", 1), Instant.EPOCH);
    context
        .getBean(Barrier.class)
        .execute(context.getBean(DataSource.class), old, c -> new byte[0]);

    assertThat(context.getBean(BranchRunners.class).collect()).isOne();
    assertThat(
            context
                .getBean(JdbcClient.class)
                .sql("select tx from tx_barrier")
                .query()
                .singleValue())
        .isEqualTo("new");
  }

  @AutoConfigureSagas
  @Import(AllCoordinators.class)
  static class InATest {}

  @Test
  void a_test_keeps_the_other_coordinators_sees_its_starts_and_calls_branches() {
    var context = applications.start(InATest.class);
    SagaTester tester = context.getBean(SagaTester.class);
    Ledger ledger = context.getBean(Ledger.class);

    context
        .getBean(TransactionTemplate.class)
        .executeWithoutResult(status -> {
          context.getBean(Sagas.class).start(order(context), "a", "small");
          assertThat(tester.started()).containsExactly(new SagaTester.Start("order", "a", "small"));
          assertThat(tester.callAsStep("b", "book", Phase.TRY, () -> ledger.book("small")))
              .isEqualTo("booked");
          status.setRollbackOnly();
        });

    assertThat(tester.started()).isEmpty();
    assertThat(tester.callAsStep("b", "book", Phase.TRY, () -> ledger.book("declined")))
        .isEqualTo("booked");
    assertThatThrownBy(
            () -> tester.runAsStep("c", "book", Phase.TRY, () -> ledger.book("declined")))
        .isInstanceOf(Refusal.class);
    assertThat(context.getBeansOfType(TccCoordinator.class)).hasSize(1);
  }
}
