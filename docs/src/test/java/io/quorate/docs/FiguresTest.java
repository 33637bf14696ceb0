package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the benchmark numbers quoted in the documentation match the published results. */
final class FiguresTest {
  /**
   * Matches rates, times below a millisecond and ratios, but not limits such as "at most 500 a
   * second".
   */
  private static final Pattern FIGURE =
      Pattern.compile(
          "(?<!at most |at least |[\\d.,])\\d[\\d,.]*(?= ?(?:µs|us|ns|微秒|纳秒|\\w*/s)(?!\\w)"
              + "| (?:\\w+ ){0,2}(?:a|per|each|every) second| times| ×| ?倍)"
              + "|(?<=每秒约? ?)\\d[\\d,.]*");

  @Test
  void figures_that_cite_the_benchmarks_appear_in_the_results() {
    String measured = Repository.read(Repository.ROOT.resolve("benchmarks/README.md"));
    assertThat(
            TextRules.pages().stream()
                .flatMap(page -> Stream.of(page.text().split("\n\n")))
                .filter(paragraph -> paragraph.contains("benchmarks/README")))
        .isNotEmpty()
        .flatMap(paragraph -> FIGURE.matcher(paragraph).results().map(MatchResult::group).toList())
        .isSubsetOf(List.of(measured.split("[^\\d,.]+")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"README.md", "README.zh-CN.md"})
  void the_headline_figures_are_those_of_the_benchmarks(String readme) {
    String tables =
        Repository.read(Repository.ROOT.resolve("benchmarks/README.md"))
            + Repository.read(Repository.ROOT.resolve("benchmarks/gateway.md"));
    assertThat(
            Pattern.compile("(?<=\\| |–)[\\d.]+(?=–| \\|)")
                .matcher(Repository.read(Repository.ROOT.resolve(readme)))
                .results())
        .isNotEmpty()
        .allSatisfy(figure ->
            assertThat(tables)
                .containsPattern("\\| " + Pattern.quote(figure.group()) + "( [\\[(][^|]+)? \\|\n"));
  }
}
