package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the required headings of the chapters (the modules' READMEs), their dependency
 * declarations, and that their first example is complete.
 */
final class ChaptersTest {
  /** Blank lines, closing braces, comments, imports, and the headers of the class and of main. */
  private static final String NEED_NOT_BE_PRINTED =
      "}?|(/[/*]|\\*|import |public class |public static void main).*";

  /** The file names of a chapter, in the order of the columns of {@link #HEADINGS}. */
  private static final List<String> LANGUAGES = List.of("README.md", "README.zh-CN.md");

  private static final List<List<String>> HEADINGS =
      List.of(
          List.of("## Definition", "## 定义"),
          List.of("## Formal model", "## 形式化模型"),
          List.of("## When to use it", "## 适用场景"),
          List.of("### When not to use it", "### 不适用的场景"),
          List.of("## Guarantees and limits", "## 保证与限制"),
          List.of("## Implementation", "## 实现"),
          List.of("### Protocol", "### 协议"),
          List.of("## Failure modes", "## 故障排查"),
          List.of("## Testing", "## 测试"),
          List.of("## Performance", "## 性能"),
          List.of("## Industry cases", "## 业界案例"),
          List.of("## Comparison", "## 对比"),
          List.of("## Best practices", "## 最佳实践"),
          List.of("## Anti-patterns", "## 反模式"),
          List.of("## Summary", "## 小结"),
          List.of("## Exercises", "## 练习"),
          List.of("## References", "## 参考文献"));

  @ParameterizedTest
  @ValueSource(strings = {"registry", "raft", "saga", "tcc", "twopc", "resilience", "gateway"})
  void a_pattern_chapter_has_the_required_headings(String folder) {
    assertHeadings(folder, HEADINGS);
  }

  @Test
  void the_core_chapter_has_a_summary_exercises_and_references() {
    assertHeadings("core", HEADINGS.subList(HEADINGS.size() - 3, HEADINGS.size()));
  }

  /** The tests compare an excerpt with its source, so a chapter cannot print outdated code. */
  @ParameterizedTest
  @CsvSource({
    "core, ## Idempotency",
    "gateway, ### Protocol",
    "raft, ### Protocol",
    "registry, ### Protocol",
    "resilience, ### Protocol",
    "saga, ### Protocol",
    "tcc, ### Protocol",
    "twopc, ### Protocol"
  })
  void a_chapter_prints_the_deciding_code_of_the_library(String folder, String heading) {
    String section = read(folder, "README.md").split("(?m)^" + heading + "$")[1].split("(?m)^#")[0];
    assertThat(Markdown.parse(folder, section).blocks())
        .filteredOn(block -> block.marker().matches("excerpt:\\w+/src/main/java/.*"))
        .hasSizeBetween(2, 3)
        .allSatisfy(block -> assertThat(block.text().lines()).hasSizeBetween(5, 25));
  }

  @Test
  void every_chapter_declares_the_artifact_and_the_version_of_its_pom() {
    for (String module : Repository.published()) {
      for (String file : LANGUAGES) {
        assertThat(read(Repository.chapter(module), file))
            .containsSubsequence(
                "<artifactId>" + Repository.artifactId(module) + "</artifactId>",
                "<version>" + Repository.version() + "</version>");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "raft, PriceList",
    "registry, FindServers",
    "resilience, CallStock",
    "saga, PlaceOrder",
    "tcc, ReserveTrip",
    "twopc, MoveMoney"
  })
  void a_chapter_prints_all_the_code_of_its_first_example(String folder, String program) {
    String source = "examples/%s/src/main/java/%s.java".formatted(folder, program);
    List<String> printed =
        Markdown.parse(folder, read(folder, "README.md")).blocks().stream()
            .filter(block -> block.marker().equals("excerpt:" + source))
            .flatMap(block -> block.text().lines().map(String::strip))
            .toList();
    List<String> needed =
        Repository.read(Repository.ROOT.resolve(source))
            .lines()
            .map(String::strip)
            .filter(line -> !line.matches(NEED_NOT_BE_PRINTED))
            .toList();
    assertThat(printed).as(folder).containsSubsequence(needed);
  }

  /** An earlier dependency could select a version of slf4j-api that the provider does not fit. */
  @ParameterizedTest
  @CsvSource({"core", "saga", "tcc", "twopc", "raft", "etcd", "registry", "resilience", "gateway"})
  void a_chapter_lists_a_logger_as_its_first_dependency(String folder) {
    for (String file : LANGUAGES) {
      assertThat(read(folder, file).lines().filter(line -> line.contains("<artifactId>")))
          .first()
          .asString()
          .contains("slf4j-simple");
    }
  }

  private static void assertHeadings(String folder, List<List<String>> required) {
    for (String file : LANGUAGES) {
      assertThat(Markdown.parse(file, read(folder, file)).headings())
          .as("%s/%s", folder, file)
          .containsSubsequence(
              required.stream().map(row -> row.get(LANGUAGES.indexOf(file))).toList());
    }
  }

  private static String read(String folder, String file) {
    return Repository.read(Repository.ROOT.resolve(folder).resolve(file));
  }
}
