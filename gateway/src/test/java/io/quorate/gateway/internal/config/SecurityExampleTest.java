package io.quorate.gateway.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The complete file that opens the security reference. Reading it connects to nothing. */
class SecurityExampleTest {
  @ParameterizedTest
  @ValueSource(strings = {"gateway-security.md", "gateway-security.zh-CN.md"})
  void the_example_is_accepted_as_printed(String page, @TempDir Path directory) throws IOException {
    String example =
        Files.readString(Path.of("../docs/reference", page))
            .split("```yaml\n", 2)[1]
            .split("```", 2)[0];
    Path file = Files.writeString(directory.resolve("gateway.yaml"), example);
    assertThat(GatewayFile.read(file).warnings()).isEmpty();
  }
}
