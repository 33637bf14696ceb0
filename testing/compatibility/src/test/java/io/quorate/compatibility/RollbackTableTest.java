package io.quorate.compatibility;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.compatibility.RolledBackSagas.Feature;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.harness.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the rollback table of {@code docs/upgrading.md} with what each release does with today's
 * sagas.
 */
@Tag("long")
@Tag("compatibility")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RollbackTableTest {
  @TempDir Path directory;

  static List<Release> releases() throws Exception {
    return Release.earlier(RolledBackSagas.class);
  }

  private static List<String> rows() throws IOException {
    return Files.readAllLines(Path.of(System.getProperty("quorate.root"), "docs/upgrading.md"))
        .stream()
        .dropWhile(line -> !line.startsWith("| the saga has |"))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .toList();
  }

  private static String rowOf(Feature feature, List<String> rows) {
    return rows.stream().filter(row -> row.contains(feature.label)).findFirst().orElseThrow();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void a_release_skips_exactly_the_sagas_that_the_table_lists_for_it(Release earlier)
      throws Exception {
    List<String> rows = rows();
    assertThat(Stream.of(Feature.values()).map(feature -> rowOf(feature, rows))).containsAll(rows);
    run(Release.current(), "write");
    Map<Feature, Integer> written = recordCounts();

    String rolledBack = run(earlier, "finish");
    Map<Feature, Integer> left = recordCounts();
    String upgradedAgain = run(Release.current(), "finish");

    for (Feature feature : Feature.values()) {
      String ended = feature + (feature == Feature.ABANDONMENT ? " Hazard" : " Done");
      if (rowOf(feature, rows).split("\\|", -1)[3].contains(earlier.name())) {
        String unreadable =
            feature == Feature.ABANDONMENT ? " Parked" : " skipped: saga (fact|record)";
        assertThat(rolledBack).containsPattern("(?m)^" + feature + unreadable);
        assertThat(left.get(feature)).as("records of %s", feature).isEqualTo(written.get(feature));
      } else {
        assertThat(rolledBack.lines()).contains(ended);
      }
      assertThat(upgradedAgain.lines()).contains(ended);
    }
  }

  private String run(Release release, String mode) throws Exception {
    return ChildJvm.run(release, RolledBackSagas.class, mode, directory);
  }

  private Map<Feature, Integer> recordCounts() throws Exception {
    try (var fixture = new Fixture(false, directory, "", "", 0)) {
      TransactionLog log = Backend.FILE.log(fixture);
      return Stream.of(Feature.values())
          .collect(toMap(feature -> feature, feature -> log.read(feature.id()).size()));
    }
  }
}
