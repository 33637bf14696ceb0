package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.internal.Minimum;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the minimum library versions agree in the code, the documentation and the build. */
final class VersionsTest {
  private static String read(String file) {
    return Repository.read(Repository.ROOT.resolve(file));
  }

  @ParameterizedTest
  @EnumSource(Minimum.class)
  void each_minimum_version_is_documented_in_both_languages_and_in_the_test_matrix(
      Minimum minimum) {
    String row = "| %s | %s |".formatted(minimum.library(), minimum.version());
    assertThat(read("docs/reference/versions.md")).contains(row);
    assertThat(read("docs/reference/versions.zh-CN.md")).contains(row);
    assertThat(read("testing/versions/rows.sh")).contains(minimum.version());
  }

  /** An older one would downgrade a project that copies it, and the first imported BOM wins. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "docs/reference/versions.md",
        "docs/reference/versions.zh-CN.md",
        "examples/registry-spring/pom.xml"
      })
  void the_first_imported_bom_is_the_grpc_of_the_build(String file) {
    String version = read("pom.xml").replaceFirst("(?s).*<grpc.version>(.*?)<.*", "$1");
    assertThat(read(file).replaceAll("(?s)<!--.*?-->|\\s", ""))
        .contains(
            "<dependencyManagement><dependencies><dependency><groupId>io.grpc</groupId>"
                + "<artifactId>grpc-bom</artifactId><version>%s</version>".formatted(version));
  }

  @Test
  void code_is_generated_for_the_oldest_protobuf() {
    assertThat(read("pom.xml")).contains("<protoc.version>" + Minimum.PROTOBUF.version() + "<");
  }
}
