package io.quorate.gateway.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.util.AsciiString;
import io.quorate.gateway.GatewayConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The documented limits of the configuration file. */
@Timeout(300)
class FileLimitsTest {
  private static final String ROUTE = "routes: {name: web, to: 'http://127.0.0.1:8080'}\n";

  @TempDir Path directory;

  private GatewayFile read(String text) throws IOException {
    return GatewayFile.read(Files.writeString(directory.resolve("gateway.yaml"), text));
  }

  private static String routesThatShareHeaders(int aliases) {
    StringBuilder text = new StringBuilder("routes:\n");
    for (int i = 0; i <= aliases; i++) {
      text.append(
          "- {name: r%1$d, path: /r%1$d, to: 'http://127.0.0.1:8080', headers: %2$s}\n"
              .formatted(i, i == 0 ? "&common {request: {remove: [cookie]}}" : "*common"));
    }
    return text.toString();
  }

  @Test
  void one_anchor_serves_1000_routes() throws IOException {
    assertThat(read(routesThatShareHeaders(1_000)).routes())
        .hasSize(1_001)
        .allMatch(route -> route.requestHeaders().drops(AsciiString.of("cookie")));
  }

  @Test
  void more_than_10000_aliases_are_rejected_with_the_limit() {
    assertThatThrownBy(() -> read("a: &a []\nb:\n" + "- *a\n".repeat(10_001)))
        .isInstanceOf(GatewayConfigException.class)
        .hasMessageContaining("aliases for non-scalar nodes exceeds the specified max=10000");
  }

  @Test
  void an_alias_within_its_own_anchor_is_rejected() {
    assertThatThrownBy(() -> read("routes: &all [*all]"))
        .isInstanceOf(GatewayConfigException.class)
        .hasMessageContaining("routes[0]: a list or mapping (expected: fields:");
  }

  @Test
  void a_file_may_have_3_mib_of_characters() throws IOException {
    String comments = ("#".repeat(1023) + "\n").repeat(3 * 1024);
    assertThat(read(comments.substring(ROUTE.length()) + ROUTE).routes()).hasSize(1);
    assertThatThrownBy(() -> read(comments + ROUTE))
        .isInstanceOf(GatewayConfigException.class)
        .hasMessageContaining("exceeds the limit: 3145728 code points");
  }
}
