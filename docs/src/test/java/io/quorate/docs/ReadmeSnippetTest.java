package io.quorate.docs;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Checks the code blocks and links in all Markdown files, and the examples in Javadoc. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ReadmeSnippetTest {
  private final List<TextRules.Text> texts = TextRules.all();
  private final Map<String, Markdown> pages =
      texts.stream()
          .filter(text -> text.name().endsWith(".md"))
          .map(text -> Markdown.parse(text.name(), text.text()))
          .collect(Collectors.toMap(Markdown::name, Function.identity()));

  private static Map<String, SnippetRules.Region> regions() {
    List<Source> sources = new ArrayList<>(Source.of(Repository.modules(), "src/main/java"));
    sources.addAll(Source.of(Repository.modules(), "src/test/java"));
    return SnippetRules.regions(sources);
  }

  @Test
  void java_in_readmes_compiles(@TempDir Path out) {
    Map<String, SnippetRules.Region> regions = regions();
    List<Finding> findings = new ArrayList<>();
    pages.values().forEach(page -> findings.addAll(SnippetRules.snippets(page, regions, out)));
    assertThat(findings).isEmpty();
  }

  @Test
  void javadoc_examples_match_their_compiled_source() {
    assertThat(texts)
        .filteredOn(text -> text.name().contains("/src/main/java/"))
        .isNotEmpty()
        .flatMap(SnippetRules::javadocExcerpts)
        .isEmpty();
  }

  @Test
  void a_javadoc_example_that_drifted_or_lost_its_source_or_its_code_is_found() {
    String javadoc =
        """
        /**
         * <!-- excerpt:examples/quickstart/src/main/java/BookTrip.java -->
         *
         * <pre>{@code
         * var steps =
         *     Step.on(String.class);
         * }</pre>
         */
        """;
    String text =
        javadoc
            + javadoc.replace("String", "Long")
            + javadoc.replace("BookTrip", "Missing")
            + javadoc.replace("<pre>", "");
    assertThat(SnippetRules.javadocExcerpts(new TextRules.Text("A.java", text)))
        .extracting(Finding::line)
        .containsExactly(10L, 18L, 26L);
  }

  @Test
  void a_snippet_that_does_not_compile_is_found(@TempDir Path out) {
    Markdown page =
        Markdown.parse(
            "a.md",
            """
            <!-- compile -->
            ```java
            import io.quorate.core.retry.Retry;
            Retry retry = Retry.forever();
            ```
            <!-- compile -->
            ```java
            int i = "no";
            ```
            <!-- compile -->
            ```java
            record Whole(io.quorate.core.retry.Retry retry) {}
            ```
            <!-- not compiled: a sketch -->
            ```java
            ...
            ```
            ```java
            unmarked();
            ```
            """);
    assertThat(SnippetRules.snippets(page, Map.of(), out))
        .extracting(Finding::line)
        .containsExactly(7L, 18L);
  }

  @Test
  void a_snippet_that_drifted_from_its_region_is_found(@TempDir Path out) {
    Source source =
        Source.of(
            "x/A.java",
            """
            class A {
              // #region one
              int i; // first

              int j;
              // #endregion
            }
            """);
    Map<String, SnippetRules.Region> regions = SnippetRules.regions(List.of(source));
    String page = "[A](x/A.java)\n<!-- snippet:one -->\n```java\nint i; // first\n\nint j;\n```\n";
    assertThat(snippets("a.md", page, regions, out)).isEmpty();
    assertThat(snippets("a.md", page.replace("int j", "int k"), regions, out)).hasSize(1);
    assertThat(snippets("a.md", page.replace("one", "two"), regions, out)).hasSize(1);
    assertThat(snippets("a.md", page.replace("first", "第一个"), regions, out)).hasSize(1);
    assertThat(snippets("a.md", page.replace("x/A.java", "x/B.java"), regions, out)).hasSize(1);
    String translation = page.replace("first", "第一个");
    assertThat(snippets("a.zh-CN.md", translation, regions, out)).isEmpty();
    assertThat(snippets("a.zh-CN.md", translation.replace("int j", "int k"), regions, out))
        .hasSize(1);
  }

  @Test
  void a_block_that_drifted_from_its_file_is_found(@TempDir Path out) {
    String page = "<!-- file:.mvn/maven.config -->\n```text\n%s\n```\n";
    String file = Repository.read(Repository.ROOT.resolve(".mvn/maven.config")).strip();
    assertThat(snippets("a.md", page.formatted(file), Map.of(), out)).isEmpty();
    assertThat(snippets("a.md", page.formatted(file + "x"), Map.of(), out)).hasSize(1);
    assertThat(snippets("a.md", page.replace(".config", "").formatted(file), Map.of(), out))
        .hasSize(1);
  }

  @Test
  void an_excerpt_that_drifted_from_its_file_is_found(@TempDir Path out) {
    String page = "<!-- excerpt:pom.xml -->\n```xml\n<modelVersion>%s</modelVersion>\n```\n";
    assertThat(snippets("a.md", page.formatted("4.0.0"), Map.of(), out)).isEmpty();
    assertThat(snippets("a.md", page.formatted("4.0.1"), Map.of(), out)).hasSize(1);
  }

  private static List<Finding> snippets(
      String name, String page, Map<String, SnippetRules.Region> regions, Path out) {
    return SnippetRules.snippets(Markdown.parse(name, page), regions, out);
  }

  @Test
  void translations_show_the_same_code() {
    List<Finding> findings = new ArrayList<>();
    pages.forEach((name, page) -> {
      if (SnippetRules.isTranslation(name)) {
        String english = name.replace(".zh-CN.md", ".md");
        Markdown original = requireNonNull(pages.get(english), name + " translates nothing");
        findings.addAll(SnippetRules.compareTranslation(original, page));
      }
    });
    assertThat(findings).isEmpty();
    assertThat(pages).containsKeys("README.md", "README.zh-CN.md");
  }

  @Test
  void a_translation_with_other_code_is_found() {
    Markdown original = Markdown.parse("README.md", "Text\n```sh\n./a\n```\n");
    assertThat(
            SnippetRules.compareTranslation(original, Markdown.parse("z", "字\n```sh\n./a\n```\n")))
        .isEmpty();
    assertThat(
            SnippetRules.compareTranslation(original, Markdown.parse("z", "字\n```sh\n./b\n```\n")))
        .hasSize(1);
    assertThat(SnippetRules.compareTranslation(original, Markdown.parse("z", "字\n"))).hasSize(1);
  }

  @Test
  void no_link_is_broken() {
    List<Finding> findings = new ArrayList<>();
    pages.values().forEach(p -> findings.addAll(SnippetRules.links(p, pages, Repository.ROOT)));
    assertThat(findings).isEmpty();
  }

  @Test
  void a_dead_link_is_found() {
    Markdown page =
        Markdown.parse(
            "README.md",
            """
            # Two words, `code`
            [file](pom.xml) [here](#two-words-code) [out](https://example.org/x)
            [dead](docs/no-such-file) [outside](../elsewhere) [nowhere](#three)
            `[code](not-a-link)`
            """);
    assertThat(SnippetRules.links(page, Map.of("README.md", page), Repository.ROOT))
        .extracting(Finding::message)
        .containsExactly(
            "dead link: docs/no-such-file", "dead link: ../elsewhere", "no such heading: #three");
  }
}
