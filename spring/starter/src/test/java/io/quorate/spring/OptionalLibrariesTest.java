package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Command;
import io.quorate.saga.SagaDefinition;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** An application starts in a JVM that lacks the libraries which the starter treats as optional. */
@Tag("extended")
@Timeout(300)
class OptionalLibrariesTest {
  private static final String TEST_ONLY =
      "security|hibernate|-jpa|-orm|tracing|boot-opentelemetry|gateway";
  private static final String MODULES =
      "quorate-(tcc|twopc|registry|testkit)|/(tcc|twopc|registry|testkit)/";
  private static final String RESILIENCE = "resilience";
  private static final String WEB = "spring-web|tomcat|servlet|boot-(web|http|restclient)|jackson";
  private static final String OPERATIONS =
      "actuator|boot-health|micrometer-(core|metrics|registry)|boot-micrometer";

  @SpringBootConfiguration
  @EnableAutoConfiguration
  @Import(SagasTest.Shop.class)
  static class Main {
    @SuppressWarnings("unchecked")
    public static void main(String[] arguments) {
      try (var context = SpringApplication.run(Main.class, arguments)) {
        SagaDefinition<String> order = context.getBean(SagaDefinition.class);
        System.out.println(
            context.getBean(Sagas.class).run(order, "a", "small", Duration.ofMinutes(5)));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {RESILIENCE + "|" + WEB + "|" + OPERATIONS, RESILIENCE, WEB + "|" + OPERATIONS})
  void a_saga_with_a_participant_runs_without_optional_libraries(String libraries)
      throws IOException {
    Pattern absent = Pattern.compile(String.join("|", TEST_ONLY, MODULES, libraries));
    String root = System.getProperty("quorate.root");
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry ->
                !absent
                    .matcher(
                        entry.startsWith(root)
                            ? entry.substring(root.length())
                            : Path.of(entry).getFileName().toString())
                    .find())
            .collect(Collectors.joining(File.pathSeparator));

    Command.Result result =
        Command.java(classPath, Main.class.getName(), Command.SHORT_LIVED)
            .with(
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--management.endpoints.web.exposure.include=*")
            .run();

    assertThat(result.output()).contains("Done[id=a");
  }
}
