package io.quorate.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/**
 * Checks the gRPC that this module's pom selects. Maven resolves the tests' class path from that
 * pom, so an application that does not manage gRPC itself gets the same versions.
 */
class GrpcVersionTest {
  @Test
  void the_pom_selects_the_grpc_of_the_project_and_not_that_of_spring_boot() {
    String ending = "-" + System.getProperty("quorate.grpc.version") + ".jar";
    assertThat(Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1)))
        .map(entry -> new File(entry).getName())
        .filteredOn(jar -> jar.startsWith("grpc-"))
        .isNotEmpty()
        .allMatch(jar -> jar.endsWith(ending), "ends with " + ending);
  }
}
