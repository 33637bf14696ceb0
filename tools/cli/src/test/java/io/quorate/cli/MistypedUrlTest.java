package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.core.internal.Passwords;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.gateway.Gateway;
import io.quorate.harness.Command;
import io.quorate.registry.EtcdAddress;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No message contains a password, whatever is wrong with its URL. Nothing listens on port 1. */
@Timeout(300)
@Tag("integration")
final class MistypedUrlTest {
  /** Passwords consist of these words, around a character that has a meaning in URLs. */
  private static final String[] WORDS = {"sesame", "tahini"};

  private static final List<String> FORMS =
      List.of(
          "://localhost:PW@127.0.0.1:1/x",
          "://localhost:PW@127.0.0.1:1",
          ":/localhost:PW@127.0.0.1:1/x",
          "//localhost:PW@127.0.0.1:1/x",
          "x:///localhost:PW@127.0.0.1:1",
          "://127.0.0.1:1/x?password=PW",
          "://127.0.0.1:1?user=me&PASSWORD=PW&ssl=false",
          "://127.0.0.1:1/x;password=PW",
          "://127.0.0.1:l/x?pasword=PW",
          "x://127.0.0.1:1/x?password:PW");

  @TempDir Path directory;

  private static List<String> urls(String scheme, String separators) {
    List<String> urls = new ArrayList<>();
    for (String separator : separators.split("")) {
      FORMS.forEach(form -> urls.add(scheme + form.replace("PW", String.join(separator, WORDS))));
    }
    return urls;
  }

  private static List<String> urls(String scheme) {
    return urls(scheme, "-@:/?#&;=%, '");
  }

  private static String outputOf(Callable<?> work) {
    try {
      return String.valueOf(work.call());
    } catch (Exception failure) {
      return Throwables.getStackTrace(failure);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"jdbc:postgresql", "jdbc:mysql", "jdbc:mariadb", "jdbc:other"})
  void a_command_masks_the_exceptions_of_drivers(String scheme) {
    assertThat(urls(scheme))
        .allSatisfy(url -> {
          String failure = outputOf(() -> DriverManager.getConnection(url));
          assertThat(Passwords.of(List.of(url)).mask(failure))
              .contains("Exception")
              .doesNotContain(WORDS);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"jdbc:postgresql", "jdbc:mysql", "jdbc:mariadb", "jdbc:other"})
  void the_log_masks_the_exceptions_of_an_applications_data_source(String scheme) {
    assertThat(urls(scheme))
        .allSatisfy(url -> {
          var source =
              (DataSource)
                  Proxy.newProxyInstance(
                      getClass().getClassLoader(),
                      new Class<?>[] {DataSource.class},
                      (proxy, method, arguments) -> DriverManager.getConnection(url));
          Throwable failure =
              catchThrowable(() -> JdbcTransactionLog.open(JdbcLogConfig.builder(source).build()));
          assertThat(Throwables.getStackTrace(failure)).doesNotContain(WORDS);
        });
  }

  @Test
  void the_registry_masks_the_urls_of_its_members() {
    assertThat(urls("http"))
        .allSatisfy(url -> assertThat(outputOf(() -> EtcdAddress.of(url))).doesNotContain(WORDS));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "services: [{name: a.B, to: URL}]",
        "services: [{name: a.B, to: [URL, URL]}]",
        "services: [{name: a.B, to: '127.0.0.1:1', descriptors: URL}]",
        "routes: [{name: a, path: /a, to: URL}]"
      })
  void the_gateway_masks_the_urls_of_its_file(String yaml) throws IOException {
    List<String> outputs = new ArrayList<>();
    for (String url : urls("http", "- /")) {
      Path file =
          Files.writeString(directory.resolve("g.yaml"), yaml.replace("URL", '"' + url + '"'));
      outputs.add(outputOf(() -> Gateway.routes(file)));
    }
    assertThat(outputs)
        .anyMatch(output -> output.contains("***"))
        .allSatisfy(output -> assertThat(output).doesNotContain(WORDS));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tx list . shop a=jdbc:postgres://127.0.0.1:1/x?password=PW",
        "tx list . shop a=jdbc:postgresql://localhost:PW@127.0.0.1/x",
        "tx list . shop jdbc:postgresql://127.0.0.1:1/x?password=PW",
        "console jdbc:postgresql://127.0.0.1:1?password=PW",
        "inventory list jdbc:mariadb://localhost:PW@127.0.0.1/x",
        "inventory list jdbc:h2:x;PASSWORD=PW",
        "participant check http://me:PW@127.0.0.1:1 --payload x --effects http://127.0.0.1:1",
        "registry list --etcd http://me:PW@127.0.0.1",
        "etcd --listen-client-urls http://me:PW@127.0.0.1",
        "demo --jdbc-url postgres://me:PW@127.0.0.1:1/x",
        "gateway routes g.yaml",
        "demo init"
      })
  void a_command_prints_no_password(String line) throws IOException {
    FileTransactionLog.open(directory).close();
    String password = String.join("#", WORDS);
    Files.writeString(
        directory.resolve("g.yaml"),
        "services: [{name: a.B, to: 'x.invalid//me:%s@x'}]".formatted(password));

    Command.Result result =
        Command.java(
                Quorate.class,
                Command.SHORT_LIVED,
                "-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider")
            .with(List.of(line.replace("PW", password).split(" ")))
            .environment(
                line.equals("demo init")
                    ? Map.of(
                        "SHOP_DATABASE_URL",
                        "jdbc:postgresql://localhost:" + password + "@127.0.0.1/x")
                    : Map.of())
            .in(directory)
            .run();

    assertThat(result.output()).contains("***").doesNotContain(WORDS);
  }
}
