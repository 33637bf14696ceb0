package io.quorate.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Release;
import io.quorate.testkit.tls.Certificates;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the same program on a release and on today's classes to list the keys that each accepts. */
@Tag("long")
@Tag("compatibility")
@Timeout(300)
final class ConfigurationKeysTest {
  static List<Release> releases() throws Exception {
    return Release.since("8bbf46f1", ConfigurationKeysTest.class);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void released_spring_properties_are_still_bound(Release earlier) throws Exception {
    List<String> released = ChildJvm.run(earlier, SpringKeys.class).lines().toList();

    assertThat(released)
        .contains(
            "quorate.registry.ttl",
            "quorate.sagas.any.steps.any.patience",
            "quorate.clients.exclude=FEIGN",
            "management.endpoint.sagas.access");
    assertNoneRemoved(released, SpringKeys.list());
  }

  @ParameterizedTest
  @MethodSource("releases")
  void released_gateway_keys_are_still_read(Release earlier, @TempDir Path directory)
      throws Exception {
    Certificates.make(directory, "gateway", "dns:localhost");
    List<String> released = ChildJvm.run(earlier, GatewayKeys.class, directory).lines().toList();

    assertThat(released)
        .contains(".routes.headers.request.set", "policy backoff", "policy pauseFirst");
    assertNoneRemoved(released, GatewayKeys.list(directory));
  }

  private static void assertNoneRemoved(List<String> released, Set<String> current) {
    assertThat(released)
        .filteredOn(line -> !line.startsWith("Picked up ")) // The JVM reports JAVA_TOOL_OPTIONS.
        .filteredOn(key -> !current.contains(key))
        .as("released keys that were removed")
        .isEmpty();
  }
}
