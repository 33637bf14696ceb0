package io.quorate.spring;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.harness.Postgres;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaResults;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.crypto.bcrypt.BCryptPasswordEncoder;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.security.web.SecurityFilterChain;

/** Spring Boot applications as their users start them, on one new PostgreSQL database. */
final class Applications implements AutoCloseable {
  static final String JPA = "spring.autoconfigure.exclude=";
  static final String JDBC =
      "spring.autoconfigure.exclude=org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration";
  static final String ADMIN = "Basic YWRtaW46c2VjcmV0";

  private static final PasswordEncoder PASSWORDS = new BCryptPasswordEncoder(4);
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  final String url;
  private final List<ConfigurableApplicationContext> started = new ArrayList<>();

  @SpringBootConfiguration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Base {
    /** The default cost of bcrypt would dominate the time of every request. */
    @Bean
    PasswordEncoder passwords() {
      return PASSWORDS;
    }

    /** Protects the operators' paths, as the reference recommends. */
    @Bean
    @ConditionalOnWebApplication
    SecurityFilterChain security(HttpSecurity http) {
      return http.csrf(csrf -> csrf.disable())
          .httpBasic(Customizer.withDefaults())
          .authorizeHttpRequests(requests ->
              requests
                  .requestMatchers("/actuator/**", "/quorate/**")
                  .authenticated()
                  .anyRequest()
                  .permitAll())
          .build();
    }
  }

  Applications() {
    this(newDatabase());
  }

  Applications(String url) {
    this.url = url;
  }

  static String newDatabase() {
    try {
      Postgres server = Postgres.shared();
      return server.url(requireNonNull(server.newDatabase().getDatabaseName()));
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
  }

  ConfigurableApplicationContext start(Class<?> beans, String... properties) {
    return run(builder(beans).web(WebApplicationType.NONE), properties);
  }

  ConfigurableApplicationContext serve(Class<?> beans, String... properties) {
    return run(builder(beans), properties);
  }

  SpringApplicationBuilder builder(Class<?> beans) {
    return new SpringApplicationBuilder(Base.class, beans)
        .bannerMode(Banner.Mode.OFF)
        .registerShutdownHook(false)
        .properties(
            JDBC,
            "server.address=127.0.0.1",
            "server.port=0",
            "spring.application.name=orders",
            "spring.datasource.url=" + url,
            "spring.datasource.hikari.minimum-idle=0",
            "spring.security.user.name=admin",
            "spring.security.user.password=" + PASSWORDS.encode("secret"),
            "quorate.log.initialize-schema=always",
            "quorate.registry.enabled=false",
            "quorate.registry.host=127.0.0.1",
            "quorate.registry.drain=0s",
            "logging.level.root=off");
  }

  ConfigurableApplicationContext run(SpringApplicationBuilder application, String... properties) {
    started.addFirst(application.properties(properties).run());
    return started.getFirst();
  }

  static String address(ApplicationContext server) {
    return "127.0.0.1:" + server.getEnvironment().getRequiredProperty("local.server.port");
  }

  /** Sends a POST if there is a body, and otherwise a GET. */
  static HttpResponse<String> send(
      String address, String path, @Nullable String body, Map<String, String> headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + address + path))
            .version(HttpClient.Version.HTTP_1_1);
    headers.forEach(request::header);
    if (body != null) {
      request.header("Content-Type", "application/json");
      request.POST(HttpRequest.BodyPublishers.ofString(body));
    }
    return CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
  }

  static Outcome<SagaResults> awaitOutcome(Sagas sagas, String id) {
    await()
        .until(
            () -> sagas.outcome(id).filter(now -> !(now instanceof Outcome.Pending)).isPresent());
    return sagas.outcome(id).orElseThrow();
  }

  /** Returns an outcome as operators see it. */
  static Outcome<?> withErrors(SagaCoordinator sagas, String id) {
    return sagas.operator().show(new TxId(id)).orElseThrow().standing().outcome();
  }

  @Override
  public void close() {
    started.forEach(ConfigurableApplicationContext::close);
  }
}
