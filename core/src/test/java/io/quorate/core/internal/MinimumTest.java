package io.quorate.core.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.grpc.Channel;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses copies of gRPC's jar under other names; {@code .ci/versions} tries real old releases. */
class MinimumTest {
  @TempDir Path directory;

  private Path grpcAs(String name) throws Exception {
    Path jar = Path.of(Channel.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path copy = directory.resolve(name);
    Files.createDirectories(copy.resolveSibling(""));
    return Files.copy(jar, copy);
  }

  private static Optional<String> violation(Path jar) throws Exception {
    try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
      return Minimum.GRPC_DISCOVERY.violation(loader.loadClass("io.grpc.Channel"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "grpc-api-1.70.0.jar",
        "grpc-api-1.100.0.jar",
        "grpc-api-2.0.0-SNAPSHOT.jar",
        "orders-1.0.0.jar",
        "grpc-api-1.0.0.jar/orders.jar"
      })
  void the_minimum_newer_versions_and_shaded_jars_are_accepted(String name) throws Exception {
    assertThat(violation(grpcAs(name))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"grpc-api-1.9.1.jar", "io.grpc.grpc-api-1.9.1.redhat-1.jar"})
  void an_older_version_is_named_with_the_minimum(String name) throws Exception {
    assertThat(violation(grpcAs(name)))
        .get()
        .asString()
        .startsWith("gRPC: 1.9.1 (expected: 1.70.0 or newer, for io.grpc.Channel)");
  }

  @Test
  void a_shaded_jar_without_the_feature_is_rejected() throws Exception {
    Path jar = grpcAs("orders-9.0.0.jar");
    try (FileSystem entries = FileSystems.newFileSystem(jar)) {
      Files.delete(entries.getPath("io/grpc/NameResolver$Args$Key.class"));
    }
    assertThat(violation(jar)).get().asString().startsWith("gRPC: an older version (expected:");
  }

  @Test
  void a_missing_library_is_named() {
    assertThatIllegalStateException()
        .isThrownBy(() ->
            Minimum.require(MinimumTest.class, Minimum.GRPC, Minimum.OPENTELEMETRY, Minimum.JETCD))
        .withMessageStartingWith("jetcd: not on the class path (expected:");
  }
}
