package io.quorate.sagasoak;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SoakSagaTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          now                | now: unexpected argument
          --database db2     | --database: db2 (expected: postgresql, mysql or mariadb)
          --nodes 3          | --nodes: unknown option
          --seconds 0        | --seconds: 0 (expected: a whole number, 1..86400)
          --seed x           | --seed: x (expected: a whole number)
          --released         | --released: missing
          --released absent  | --released: absent (expected: a folder with RELEASE/jars
          --released src     | --released: src (expected: a folder with RELEASE/jars
          --measure --seed 1 | --measure cannot be combined with other options
          """)
  void a_usage_error_is_reported_in_one_line(String arguments, String message) throws IOException {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    assertThat(SoakSaga.run(List.of(arguments.split(" ")), new PrintStream(err, true, UTF_8)))
        .isEqualTo(2);
    assertThat(err.toString(UTF_8)).startsWith("quorate soak saga: " + message).hasLineCount(1);
  }
}
