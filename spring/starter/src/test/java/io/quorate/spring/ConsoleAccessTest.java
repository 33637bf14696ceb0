package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.remote.http.TxConsole;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;

/** Who may read the console of an application whose customers can log in. */
@Tag("integration")
@Timeout(300)
class ConsoleAccessTest {
  private static final String LIST = "/api/transactions?source=sagas";
  private static final TxConsole.Readers AUDITORS =
      caller -> caller.principal().filter(user -> user.getName().equals("auditor")).isPresent();

  @AutoClose private final Applications applications = new Applications();
  private String console = "";
  private String address = "";

  static class Shop {
    @Bean
    UserDetailsService users(PasswordEncoder passwords) {
      String secret = passwords.encode("secret");
      return new InMemoryUserDetailsManager(
          User.withUsername("operator").password(secret).roles("OPERATOR").build(),
          User.withUsername("auditor").password(secret).roles("AUDITOR").build(),
          User.withUsername("customer").password(secret).roles("CUSTOMER").build());
    }

    @Bean
    SagaDefinition<String> order() {
      return SagaDefinition.named("order", 1, String.class)
          .then(Step.on(String.class).pivot("ship", (call, item) -> {}))
          .build();
    }
  }

  @Import(Shop.class)
  static class WithReaders {
    @Bean
    TxConsole.Readers readers() {
      return AUDITORS;
    }
  }

  @Import(Shop.class)
  static class WithOwnConsole {
    @Bean
    TxConsole console(SagaCoordinator sagas) {
      return TxConsole.builder().coordinator("sagas", sagas::operator).readers(AUDITORS).build();
    }
  }

  private void serve(Class<?> shop, String path) {
    var context =
        applications.serve(shop, "quorate.console.enabled=true", "quorate.console.path=" + path);
    address = Applications.address(context);
    console = path;
    Sagas sagas = context.getBean(Sagas.class);
    sagas.run(sagas.definition("order", String.class), "order-7", "lamp", Duration.ofMinutes(4));
  }

  private String get(String user, String path) {
    String login = Base64.getEncoder().encodeToString((user + ":secret").getBytes(UTF_8));
    Map<String, String> headers =
        user.isEmpty() ? Map.of() : Map.of("Authorization", "Basic " + login);
    var response = Applications.send(address, console + path, null, headers);
    return response.statusCode() + " " + response.body();
  }

  @Test
  void by_default_only_operators_read_it_even_on_a_path_that_needs_no_login() {
    serve(Shop.class, "/open");

    assertThat(get("operator", LIST)).startsWith("200 ").contains("order-7");
    for (String user : new String[] {"customer", ""}) {
      for (String path : new String[] {LIST, "/"}) {
        assertThat(get(user, path))
            .isEqualTo(
                "403 {\"error\":\"the console requires the role OPERATOR; log in as a user with"
                    + " that role, or define a TxConsole.Readers bean that decides who may read"
                    + " it\"}");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {WithReaders.class, WithOwnConsole.class})
  void the_applications_readers_replace_the_role(Class<?> shop) {
    serve(shop, "/quorate/console");

    assertThat(get("auditor", LIST)).startsWith("200 ").contains("order-7");
    assertThat(get("operator", LIST)).startsWith("403 ");
    assertThat(get("customer", LIST)).startsWith("403 ");
  }
}
