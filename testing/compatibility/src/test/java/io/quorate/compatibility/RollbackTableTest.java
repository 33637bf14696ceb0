package io.quorate.compatibility;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.compatibility.RolledBackSagas.Feature;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.harness.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the rollback table of {@code docs/upgrading.md} with what each release does with today's
 * sagas, and its table of previews with {@code .ci/releases}.
 */
@Tag("long")
@Tag("compatibility")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RollbackTableTest {
  @TempDir Path directory;

  static List<Release> releases() throws Exception {
    return Release.earlier(RolledBackSagas.class);
  }

  private static List<String> rows(String firstHeading) throws IOException {
    return Files.readAllLines(Path.of(System.getProperty("quorate.root"), "docs/upgrading.md"))
        .stream()
        .dropWhile(line -> !line.startsWith("| " + firstHeading + " |"))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .toList();
  }

  private static String rowOf(Feature feature, List<String> rows) {
    return rows.stream().filter(row -> row.contains(feature.label)).findFirst().orElseThrow();
  }

  /** Returns the text of a cell, without link markup. The first column is 1. */
  private static String cell(String row, int column) {
    return row.split("\\|", -1)[column].strip().replaceAll("\\[(.*?)]\\(.*?\\)", "$1");
  }

  private static String previewOf(String commit) throws IOException {
    List<String> commits = Release.listed();
    assertThat(commits).contains(commit);
    return "preview " + (commits.indexOf(commit) + 1);
  }

  @Test
  void the_table_of_previews_maps_each_number_to_its_commit() throws IOException {
    List<String> expected = new ArrayList<>();
    for (String commit : Release.listed()) {
      expected.add(previewOf(commit) + " `" + commit + "`");
    }

    assertThat(rows("release and its upgrade steps"))
        .map(row -> cell(row, 1) + " " + cell(row, 2))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void a_release_skips_exactly_the_sagas_that_the_table_lists_for_it(Release earlier)
      throws Exception {
    List<String> rows = rows("the saga has");
    assertThat(Stream.of(Feature.values()).map(feature -> rowOf(feature, rows))).containsAll(rows);
    run(Release.current(), "write");
    Map<Feature, Integer> written = recordCounts();

    String rolledBack = run(earlier, "finish");
    Map<Feature, Integer> left = recordCounts();
    String upgradedAgain = run(Release.current(), "finish");

    for (Feature feature : Feature.values()) {
      String ended = feature + (feature == Feature.ABANDONMENT ? " Hazard" : " Done");
      List<String> skipping = List.of(cell(rowOf(feature, rows), 3).split(", ", -1));
      if (skipping.contains(previewOf(earlier.name()))) {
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
