package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.tcc.Participant;
import io.quorate.tcc.Reservation;
import io.quorate.tcc.TccCoordinator;
import io.quorate.tcc.TccWork;
import jakarta.persistence.EntityManagerFactory;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.context.request.ServletWebRequest;

/** TCC callers that hold the only connection of the pool, or are inside a transaction. */
@Tag("integration")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TccCallerTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Participant<String, String> REMOTE =
      Participant.named("remote", Codec.string(), Codec.string())
          .calls((ref, input) -> new Verdict.Ok(new byte[0]));

  private final Applications applications = new Applications();
  private final ApplicationContext context =
      applications.start(
          Trips.class, Applications.JPA, "spring.datasource.hikari.maximum-pool-size=1");
  private final TccCoordinator tcc = context.getBean(TccCoordinator.class);
  private final EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
  private final Reservation<String> seat = context.getBean(Trips.class).seats.with("1A");

  @Configuration(proxyBeanMethods = false)
  static class Trips {
    final AtomicInteger failures = new AtomicInteger();
    final Participant<String, String> seats;

    /** Each phase needs a free connection, and leaves one in the session of a caller's thread. */
    Trips(DataSource pool, EntityManagerFactory factory) {
      seats =
          Participant.named("seats", Codec.string(), Codec.string())
              .calls((ref, input) -> {
                try {
                  pool.getConnection().close();
                } catch (SQLException exhausted) {
                  failures.incrementAndGet();
                  throw exhausted;
                }
                query(factory);
                return new Verdict.Ok(new byte[0]);
              });
    }

    @Bean
    Participant<String, String> seats() {
      return seats;
    }

    @Bean
    Participant<String, String> remote() {
      return REMOTE;
    }
  }

  @AfterAll
  void close() {
    applications.close();
  }

  private static String query(EntityManagerFactory factory) {
    return SharedEntityManagerCreator.createSharedEntityManager(factory)
        .createNativeQuery("select 1")
        .getSingleResult()
        .toString();
  }

  enum Wait {
    RUN,
    RUN_ASYNC,
    RUN_HERE,
    RESERVE,
    RESERVE_ASYNC,
    RESERVE_ALL,
    AFTER_RESERVE_ASYNC
  }

  @ParameterizedTest
  @EnumSource
  void a_waiting_caller_releases_the_connection_of_open_in_view(Wait wait) throws Exception {
    var view = new OpenEntityManagerInViewInterceptor();
    view.setEntityManagerFactory(factory);
    var request = new ServletWebRequest(new MockHttpServletRequest());
    TxId id = new TxId(wait.name());
    view.preHandle(request);
    try {
      query(factory);
      Outcome<?> outcome =
          switch (wait) {
            case RUN -> tcc.run(id, TIMEOUT, seat);
            case RUN_ASYNC -> tcc.runAsync(id, TIMEOUT, seat).get();
            case RUN_HERE -> tcc.runHere(id, TIMEOUT, seat);
            case RESERVE -> betweenQueries(id, tx -> tx.reserve(seat));
            case RESERVE_ASYNC -> betweenQueries(id, tx -> tx.reserveAsync(seat).get());
            case RESERVE_ALL -> betweenQueries(id, tx -> tx.reserveAll(seat));
            case AFTER_RESERVE_ASYNC -> betweenQueries(id, tx -> tx.reserveAsync(seat));
          };

      assertThat(outcome).isInstanceOf(Outcome.Done.class);
      assertThat(query(factory)).isEqualTo("1");
      assertThat(context.getBean(Trips.class).failures).hasValue(0);
    } finally {
      view.afterCompletion(request, null);
    }
  }

  @Test
  void a_connection_that_the_caller_is_using_directly_stays_open() {
    var view = new OpenEntityManagerInViewInterceptor();
    view.setEntityManagerFactory(factory);
    var request = new ServletWebRequest(new MockHttpServletRequest());
    view.preHandle(request);
    try {
      SharedEntityManagerCreator.createSharedEntityManager(factory)
          .unwrap(Session.class)
          .doWork(connection -> {
            book("work");
            assertThat(connection.isClosed()).isFalse();
          });
    } finally {
      view.afterCompletion(request, null);
    }
  }

  private Outcome<String> betweenQueries(TxId id, TccWork<?> work) throws LogFullException {
    return tcc.run(
        id,
        TIMEOUT,
        Codec.string(),
        tx -> {
          query(factory);
          work.run(tx);
          return query(factory);
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"RUN", "RUN_ASYNC", "RUN_HERE", "RESERVE"})
  void a_run_inside_an_open_transaction_throws_before_it_begins(Wait wait) {
    TxId id = new TxId("inside-" + wait);
    Reservation<String> remote = REMOTE.with("1A");
    ThrowingCallable run =
        switch (wait) {
          case RUN -> () -> tcc.run(id, TIMEOUT, remote);
          case RUN_ASYNC -> () -> tcc.runAsync(id, TIMEOUT, remote).isDone();
          case RUN_HERE -> () -> tcc.runHere(id, TIMEOUT, remote);
          default -> () -> betweenQueries(id, tx -> tx.reserve(remote));
        };

    context
        .getBean(TransactionTemplate.class)
        .executeWithoutResult(status ->
            assertThatIllegalStateException()
                .isThrownBy(run)
                .withMessage(
                    "transaction %s: TCC was called within a transaction, and either could"
                        + " commit while the other rolls back; call TCC outside it, and make"
                        + " the local change a TCC participant",
                    id));

    assertThat(tcc.outcome(id)).isEmpty();
  }

  @Configuration(proxyBeanMethods = false)
  static class OwnCoordinator {
    @Bean
    TccCoordinator own(JoinableLog log) {
      return TccCoordinator.share(log, REMOTE);
    }
  }

  @Test
  void an_applications_own_coordinator_rejects_an_open_transaction_too() throws Exception {
    try (var others = new Applications()) {
      var application = others.start(OwnCoordinator.class, Applications.JDBC);
      var own = application.getBean(TccCoordinator.class);
      TxId id = new TxId("own");

      application
          .getBean(TransactionTemplate.class)
          .executeWithoutResult(status ->
              assertThatIllegalStateException()
                  .isThrownBy(() -> own.run(id, TIMEOUT, REMOTE.with("1A")))
                  .withMessageContaining("TCC was called within a transaction"));

      assertThat(own.outcome(id)).isEmpty();
      assertThat(own.run(id, TIMEOUT, REMOTE.with("1A"))).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void a_run_proceeds_where_the_caller_has_nothing_to_commit() {
    var manager = context.getBean(PlatformTransactionManager.class);
    var transaction = new TransactionTemplate(manager);
    var readOnly = new TransactionTemplate(manager);
    readOnly.setReadOnly(true);
    var suspending = new TransactionTemplate(manager);
    suspending.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);

    readOnly.executeWithoutResult(status -> book("read-only"));
    transaction.executeWithoutResult(status -> bookAfterCommit("committed"));
    transaction.executeWithoutResult(
        status -> suspending.executeWithoutResult(none -> book("suspended")));

    assertThatIllegalStateException()
        .as("a read-only method that joins a writing transaction")
        .isThrownBy(() ->
            transaction.executeWithoutResult(
                status -> readOnly.executeWithoutResult(joined -> book("joined"))));
  }

  @Test
  void a_callback_is_rejected_if_its_transaction_manager_is_no_bean() {
    var unobserved = new TransactionTemplate(new JpaTransactionManager(factory));

    assertThatIllegalStateException()
        .isThrownBy(() -> unobserved.executeWithoutResult(status -> bookAfterCommit("unobserved")))
        .withMessageContaining("declare the transaction manager as a bean");
  }

  private void bookAfterCommit(String id) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            book(id);
          }
        });
  }

  private void book(String id) {
    assertThat(tcc.runAsync(new TxId(id), TIMEOUT, REMOTE.with("1A")).join())
        .isInstanceOf(Outcome.Done.class);
  }
}
