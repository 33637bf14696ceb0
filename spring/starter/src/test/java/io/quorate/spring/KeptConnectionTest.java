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
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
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
    Runnable saga = () -> context.getBean(Sagas.class).run(ORDER, "order", "lamp", TIMEOUT);
    Runnable tcc =
        () ->
            context
                .getBean(TccCoordinator.class)
                .runAsync(new TxId("trip"), TIMEOUT, SEATS.with("1A"))
                .join();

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

  private static boolean keepsTenant(
      EntityManagerFactory factory, Map<String, Object> properties, Runnable wait) {
    var view = new OpenEntityManagerInViewInterceptor();
    view.setEntityManagerFactory(factory);
    var request = new ServletWebRequest(new MockHttpServletRequest());
    view.preHandle(request);
    try {
      EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
      properties.forEach(entities::setProperty);
      entities
          .createNativeQuery("select set_config('app.tenant', 'north', false)")
          .getSingleResult();
      wait.run();
      return "north"
          .equals(
              entities
                  .createNativeQuery("select current_setting('app.tenant', true)")
                  .getSingleResult());
    } finally {
      view.afterCompletion(request, null);
    }
  }
}
