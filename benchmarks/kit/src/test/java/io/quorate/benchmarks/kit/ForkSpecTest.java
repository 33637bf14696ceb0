package io.quorate.benchmarks.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ForkSpecTest {
  private static final Path DIRECTORY = Path.of("/tmp/with space/and=sign");

  @Test
  void measure_task_round_trips_through_its_arguments() {
    ForkSpec spec =
        new ForkSpec(
            "a.B",
            Map.of("force", "each=1", "mode", ""),
            DIRECTORY,
            new Database("jdbc:postgresql://localhost:1/x?a=b&c=d", "postgres", List.of(42L, 43L)),
            new ForkSpec.Measure(
                List.of(Load.platform(1), Load.virtual(256), Load.window(64, 1024)),
                Duration.ofMillis(400),
                Duration.ofSeconds(3)));
    assertThat(ForkSpec.parse(spec.arguments())).isEqualTo(spec);
    assertThat(spec.context().concurrencyMax()).isEqualTo(256);
  }

  @Test
  void count_task_round_trips_through_its_arguments() {
    ForkSpec spec = new ForkSpec("a.B", Map.of(), DIRECTORY, null, new ForkSpec.Count(7));
    assertThat(ForkSpec.parse(spec.arguments())).isEqualTo(spec);
    assertThat(spec.context().concurrencyMax()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"subject", "directory", "loads", "warmup", "measured", "database.pid"})
  void missing_argument_is_named(String key) {
    List<String> arguments =
        new ForkSpec(
                "a.B",
                Map.of(),
                DIRECTORY,
                new Database("jdbc:x", "postgres", 42),
                new ForkSpec.Measure(
                    List.of(Load.platform(1)), Duration.ofMillis(1), Duration.ofMillis(1)))
            .arguments().stream().filter(argument -> !argument.startsWith(key + "=")).toList();
    assertThatThrownBy(() -> ForkSpec.parse(arguments))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(key + ": missing");
  }

  @Test
  void first_of_the_most_concurrent_loads_is_chosen() {
    List<Load> loads =
        List.of(
            Load.window(1, 16), Load.window(64, 16), Load.window(64, 1024), Load.window(1, 1024));
    ForkSpec.Measure measure = new ForkSpec.Measure(loads, Duration.ZERO, Duration.ZERO);
    assertThat(measure.mostConcurrent()).isEqualTo(Load.window(64, 16));
  }

  @Test
  void requiring_a_missing_database_fails() {
    SubjectContext context = new SubjectContext(DIRECTORY, null, 1, Map.of());
    assertThatThrownBy(context::requireDatabase)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageStartingWith("database: none");
  }
}
