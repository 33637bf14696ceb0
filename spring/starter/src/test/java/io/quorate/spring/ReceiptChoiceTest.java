package io.quorate.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import feign.Capability;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import io.quorate.spring.internal.SetupException;
import io.quorate.tcc.Participant;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.boot.restclient.autoconfigure.RestClientAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.RestTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.webclient.autoconfigure.WebClientAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.registry.ImportHttpServices;

/** An application with HTTP clients sets {@code quorate.receipts}, or does not start. */
@Timeout(300)
@SuppressWarnings({"deprecation", "removal", "UnusedVariable"})
class ReceiptChoiceTest {
  private static final Steps<String> STEPS = Step.on(String.class);
  private static final Step.Work<String> NOTHING = (call, order) -> {};
  private static final Participant<String, String> SEATS =
      Participant.named("seats", Codec.string(), Codec.string())
          .calls((ref, input) -> new Verdict.Ok(new byte[0]));

  private final AtomicInteger charges = new AtomicInteger();
  private final SagaDefinition<String> order =
      SagaDefinition.named("order", 1, String.class)
          .then(STEPS.compensatable("reserve", NOTHING, NOTHING).guarded())
          .then(STEPS.pivot("charge", (call, item) -> charges.incrementAndGet()))
          .then(STEPS.sleep("pause", Duration.ofDays(1)))
          .then(STEPS.retriable("ship", NOTHING))
          .build();

  private final ApplicationContextRunner empty =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  QuorateAutoConfiguration.class,
                  ClientAutoConfiguration.class,
                  RestClientAutoConfiguration.class,
                  RestTemplateAutoConfiguration.class,
                  WebClientAutoConfiguration.class));
  private final ApplicationContextRunner shop = empty.withBean(SagaDefinition.class, () -> order);

  static class ByConstructor {
    ByConstructor(RestClient.Builder builder) {}
  }

  static class ByField {
    @Autowired WebClient.@Nullable Builder builder;
  }

  static class ByInheritedField extends ByField {}

  static class BySetter {
    @Autowired
    void use(RestTemplateBuilder builder) {}
  }

  static class ByProvider {
    ByProvider(ObjectProvider<RestClient.Builder> builder) {}
  }

  static class ByFactoryMethod {
    @Bean
    RestClient payments(RestClient.Builder builder) {
      return builder.build();
    }
  }

  static class OwnTemplate {
    @Bean
    RestTemplate payments() {
      return new RestTemplate();
    }
  }

  static class WithInterceptor {
    WithInterceptor(@Qualifier("quorateClientInterceptor") ClientHttpRequestInterceptor steps) {}
  }

  static class WithFeign {
    WithFeign(Capability steps) {}
  }

  interface Payments {
    @PostExchange("/charges")
    void charge();
  }

  @ImportHttpServices(Payments.class)
  static class WithHttpInterface {}

  static class ByLookup {
    ByLookup(BeanFactory beans) {
      beans.getBean(RestClient.Builder.class);
    }
  }

  private static ApplicationContextRunner lazily(ApplicationContextRunner application) {
    return application.withInitializer(context ->
        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()));
  }

  private static void assertRefused(ApplicationContextRunner application, String steps) {
    application.run(context ->
        assertThat(analysis(context.getStartupFailure()).getDescription()).endsWith(": " + steps));
  }

  private static FailureAnalysis analysis(@Nullable Throwable failure) {
    assertThat(failure).as("the failure of the start").isNotNull();
    return requireNonNull(new SetupFailureAnalyzer().analyze(requireNonNull(failure)));
  }

  private static void assertStarts(ApplicationContextRunner application) {
    application.run(context -> assertThat(context).hasNotFailed());
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        ByConstructor.class,
        ByField.class,
        ByInheritedField.class,
        BySetter.class,
        ByProvider.class,
        ByFactoryMethod.class,
        OwnTemplate.class,
        WithInterceptor.class,
        WithFeign.class,
        WithHttpInterface.class
      })
  void every_client_needs_the_choice_even_before_it_is_created(Class<?> client) {
    assertRefused(shop.withUserConfiguration(client), "order/charge, order/ship");
    assertRefused(lazily(shop.withUserConfiguration(client)), "order/charge, order/ship");
  }

  @Test
  void a_builder_that_is_looked_up_at_start_up_needs_the_choice() {
    assertRefused(shop.withUserConfiguration(ByLookup.class), "order/charge, order/ship");
  }

  @Test
  void the_refusal_names_the_client_the_steps_and_both_values() {
    shop.withUserConfiguration(OwnTemplate.class)
        .withBean(Participant.class, () -> SEATS)
        .run(context -> {
          FailureAnalysis refusal = analysis(context.getStartupFailure());
          assertThat(refusal.getDescription())
              .startsWith("quorate.receipts is not set")
              .contains("the bean \"payments\"")
              .endsWith(": order/charge, order/ship, seats (TCC)");
          assertThat(refusal.getAction().split("\\. "))
              .satisfiesExactly(
                  first -> assertThat(first).startsWith("Set quorate.receipts=required if"),
                  second -> assertThat(second).startsWith("Set quorate.receipts=optional if"));
        });
  }

  @Test
  void a_tcc_participant_needs_the_choice_unless_it_has_a_check() {
    var trips = empty.withUserConfiguration(ByConstructor.class);

    assertRefused(trips.withBean(Participant.class, () -> SEATS), "seats (TCC)");
    assertStarts(trips.withBean(Participant.class, SEATS::guarded));
    assertStarts(trips.withBean(Participant.class, SEATS::unchecked));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "quorate.receipts=required",
        "quorate.receipts=optional",
        "quorate.clients.enabled=false",
        "quorate.clients.exclude=rest-client"
      })
  void either_value_suffices_and_a_client_that_is_not_adapted_needs_none(String property) {
    assertStarts(shop.withUserConfiguration(ByConstructor.class).withPropertyValues(property));
  }

  @Test
  void an_application_without_clients_or_without_undecided_steps_needs_no_choice() {
    var decided =
        SagaDefinition.named("order", 1, String.class)
            .then(STEPS.compensatable("reserve", NOTHING, NOTHING).guarded())
            .then(STEPS.await("approval", String.class, Duration.ofDays(1)))
            .then(STEPS.pivot("charge", NOTHING).external(ExternalApi.defaults()))
            .then(STEPS.retriable("ship", NOTHING).unchecked())
            .build();
    var withClient = empty.withUserConfiguration(ByConstructor.class);

    assertStarts(shop);
    assertStarts(lazily(shop));
    assertStarts(withClient);
    assertStarts(withClient.withBean(SagaDefinition.class, () -> decided));
    assertStarts(withClient.withBean(SagaDefinition.class, order::guardedByDefault));
  }

  static class Importer implements InitializingBean {
    private final Sagas sagas;

    Importer(Sagas sagas) {
      this.sagas = sagas;
    }

    @Override
    public void afterPropertiesSet() {
      sagas.start(sagas.definition("import", String.class), "7", "lamp");
    }
  }

  private SagaDefinition<String> importing() {
    return SagaDefinition.named("import", 1, String.class)
        .then(STEPS.pivot("charge", (call, item) -> charges.incrementAndGet()))
        .build();
  }

  @Test
  void a_test_of_the_whole_application_is_refused_before_it_runs_a_saga_but_a_slice_starts() {
    Class<?>[] beans = {TestSagasConfiguration.class, Importer.class};

    assertRefused(
        empty
            .withBean(SagaDefinition.class, this::importing)
            .withUserConfiguration(beans)
            .withUserConfiguration(ByProvider.class),
        "import/charge");
    assertThat(charges).hasValue(0);

    assertStarts(
        new ApplicationContextRunner()
            .withBean(SagaDefinition.class, this::importing)
            .withUserConfiguration(beans)
            .withUserConfiguration(OwnTemplate.class));
    assertThat(charges).hasValue(1);
  }

  @Test
  @Tag("integration")
  void a_saga_in_the_log_waits_until_the_application_has_chosen() {
    try (var applications = new Applications()) {
      assertThatThrownBy(() -> start(applications)).isInstanceOf(SetupException.class);

      JdbcClient log = JdbcClient.create(new DriverManagerDataSource(applications.url));
      assertThat(log.sql("select count(*) from tx_log").query(Integer.class).single()).isOne();
      assertThat(charges).hasValue(0);

      Sagas sagas = start(applications, "quorate.receipts=optional");
      assertThat(Applications.awaitOutcome(sagas, "7")).isInstanceOf(Outcome.Done.class);
      assertThat(charges).hasValue(1);
    }
  }

  private Sagas start(Applications applications, String... properties) {
    var application =
        applications
            .builder(Importer.class)
            .sources(ByConstructor.class)
            .initializers((GenericApplicationContext context) ->
                context.registerBean(SagaDefinition.class, this::importing));
    return applications.run(application, properties).getBean(Sagas.class);
  }
}
