package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccCoordinator;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.web.context.request.ServletWebRequest;

/** Requests with open-in-view whose database session must outlast a wait for a transaction. */
@Tag("integration")
@Timeout(300)
class KeptConnectionTest {
  private static final String PROPERTY = "quorate.keep-connection";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Participant<String, String> SEATS =
      Participant.named("seats", Codec.string(), Codec.string())
          .calls((ref, input) -> new Verdict.Ok(new byte[0]));
  private static final SagaDefinition<String> ORDER =
      SagaDefinition.named("order", 1, String.class)
          .then(Step.on(String.class).pivot("ship", (call, item) -> {}))
          .build();

  @AutoClose private final Applications applications = new Applications();

  static class Trips {
    @Bean
    Participant<String, String> seats() {
      return SEATS;
    }

    @Bean
    SagaDefinition<String> order() {
      return ORDER;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_property_of_the_entity_manager_overrides_that_of_its_factory(boolean ofFactory) {
    // Without a pool, a released connection is never the next one.
    var context =
        applications.start(
            Trips.class,
            Applications.JPA,
            "spring.datasource.type=" + DriverManagerDataSource.class.getName(),
            "spring.jpa.properties." + PROPERTY + "=" + ofFactory);
    EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
    Runnable saga = saga(context);
    Runnable tcc = tcc(context);

    for (Runnable wait : List.of(saga, tcc)) {
      assertThat(keepsTenant(factory, Map.of(), wait)).isEqualTo(ofFactory);
      assertThat(keepsTenant(factory, Map.of(PROPERTY, true), wait)).isTrue();
      assertThat(keepsTenant(factory, Map.of(PROPERTY, "false"), wait)).isFalse();
    }
    assertThatThrownBy(() -> keepsTenant(factory, Map.of(PROPERTY, "yes"), saga))
        .hasMessageContaining(PROPERTY + ": \"yes\" (expected: true or false)");
    // TCC only warns, because its transaction may already be running.
    assertThat(keepsTenant(factory, Map.of(PROPERTY, "yes"), tcc)).isTrue();
  }

  @Test
  void a_connection_is_kept_while_it_holds_an_advisory_lock() {
    var context =
        applications.start(
            Trips.class,
            Applications.JPA,
            "spring.datasource.type=" + DriverManagerDataSource.class.getName());
    String session = "select pg_backend_pid()";

    for (Runnable wait : List.of(saga(context), tcc(context))) {
      boolean isReleasedAfterUnlock =
          inRequest(
              context.getBean(EntityManagerFactory.class),
              entities -> {
                assertThat(query(entities, "select pg_try_advisory_lock(7)")).isEqualTo(true);
                Object holder = query(entities, session);
                wait.run();
                assertThat(query(entities, "select pg_advisory_unlock(7)")).isEqualTo(true);
                wait.run();
                return !query(entities, session).equals(holder);
              });
      assertThat(isReleasedAfterUnlock).isTrue();
    }
  }

  private static Runnable saga(ApplicationContext context) {
    return () -> context.getBean(Sagas.class).run(ORDER, "order", "lamp", TIMEOUT);
  }

  private static Runnable tcc(ApplicationContext context) {
    TccCoordinator tcc = context.getBean(TccCoordinator.class);
    return () -> tcc.runAsync(new TxId("trip"), TIMEOUT, SEATS.with("1A")).join();
  }

  private static Object query(EntityManager entities, String sql) {
    return entities.createNativeQuery(sql).getSingleResult();
  }

  private static boolean keepsTenant(
      EntityManagerFactory factory, Map<String, Object> properties, Runnable wait) {
    return inRequest(
        factory,
        entities -> {
          properties.forEach(entities::setProperty);
          query(entities, "select set_config('app.tenant', 'north', false)");
          wait.run();
          return "north".equals(query(entities, "select current_setting('app.tenant', true)"));
        });
  }

  private static boolean inRequest(EntityManagerFactory factory, Predicate<EntityManager> handler) {
    var view = new OpenEntityManagerInViewInterceptor();
    view.setEntityManagerFactory(factory);
    var request = new ServletWebRequest(new MockHttpServletRequest());
    view.preHandle(request);
    try {
      return handler.test(SharedEntityManagerCreator.createSharedEntityManager(factory));
    } finally {
      view.afterCompletion(request, null);
    }
  }
}
