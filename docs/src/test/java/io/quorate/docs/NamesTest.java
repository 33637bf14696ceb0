package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.docs.TextRules.Text;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the names in the documentation match those in the sources. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class NamesTest {
  private final List<Text> texts = TextRules.all();
  private final NameRules rules = new NameRules(texts);

  @Test
  void names_on_pages_exist() {
    assertThat(
            texts.stream()
                .filter(text -> text.name().endsWith(".md"))
                .flatMap(page -> rules.check(page).stream()))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "docs/(reference|operations)/[\\w-]+\\.md",
        "docs/(reference|operations)/[\\w-]+\\.zh-CN\\.md"
      })
  void tables_metrics_and_warnings_are_on_a_page(String pages) {
    assertThat(
            rules.undocumented(
                pages, texts.stream().filter(text -> text.name().matches(pages)).toList()))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "See `NoSuchTest`.; NoSuchTest",
        "`raft-no-such-mistake`; raft-no-such-mistake",
        "`tx_nothing` has them.; tx_nothing",
        "`select tx from tx_heads where status = 'any_word'`; tx_heads",
        "| log line | \\n|---|\\n| `no such line` |; no such line",
        "| log line | \\n|---|\\n| `raft.fallen` |; raft.fallen",
        "`quorate.tx.`\\n| metric | \\n|---|\\n| `ended`, `enders` |; enders",
        "`quorate.raft.`\\n| metric | \\n|---|\\n| `log.base`, `.best` |; log.best",
      })
  void a_name_that_does_not_exist_is_found(String page, String name) {
    assertThat(rules.check(new Text("a.md", page.replace("\\n", "\n"))))
        .extracting(Finding::message)
        .containsExactly("the sources have no " + name);
  }

  @Test
  void the_methods_that_chapters_and_javadoc_name_exist() {
    var methods = new MethodNames(texts);

    assertThat(texts.stream().flatMap(page -> methods.named(page).stream()))
        .hasSizeGreaterThan(150)
        .filteredOn(name -> !methods.exists(name.message()))
        .isEmpty();
    assertThat(List.of("SagaPlan.advance", "Math.min")).allMatch(methods::exists);
    // SagaPlan only calls the second one.
    assertThat(List.of("SagaPlan.absent", "SagaPlan.needsUndo", "Absent.advance"))
        .noneMatch(methods::exists);
  }

  @Test
  void a_forgotten_column_is_found() {
    String page =
        """
        | table | columns |
        |---|---|
        | `tx_lock` | `shard`, `name` (of the `lock`), `tx` |
        | `tx_format` | `id` |
        """;
    assertThat(rules.check(new Text("a.md", page)))
        .containsExactly(new Finding("a.md", 4, "tx_format: [id] (expected: [id, version])"));
    assertThat(rules.undocumented("a.md", List.of(new Text("a.md", page))))
        .contains(
            new Finding("a.md", 0, "no page mentions tx_head"),
            new Finding("a.md", 0, "no page mentions quorate.tx.lock"),
            new Finding("a.md", 0, "no page mentions raft.failed"))
        .doesNotContain(new Finding("a.md", 0, "no page mentions tx_lock"));
  }
}
