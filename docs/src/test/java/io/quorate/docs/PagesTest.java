package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The headings and links by which the site pairs each page with its Chinese twin. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PagesTest {
  /** Chapters, guides, references and operations; not decisions, nor the files GitHub expects. */
  private static final String TRANSLATED =
      "(?!docs/adr/)(?:[\\w-]+/)*README\\.md|docs/(?:reference/|operations/|spring/)?[\\w-]+\\.md";

  private final List<String> pages =
      TextRules.pages().stream()
          .map(TextRules.Text::name)
          .filter(name -> name.matches(TRANSLATED))
          .toList();

  @Test
  void both_languages_have_the_same_outline() {
    assertThat(pages)
        .isNotEmpty()
        .allSatisfy(page -> assertThat(outline(twin(page))).isEqualTo(outline(page)));
  }

  @Test
  void only_the_links_between_twins_change_the_language() {
    for (String page : pages) {
      assertThat(links(page)).as(page).contains(twin(page));
      assertThat(links(twin(page))).as(twin(page)).filteredOn(pages::contains).containsOnly(page);
    }
  }

  private static String twin(String page) {
    return page.replace(".md", ".zh-CN.md");
  }

  private static List<Integer> outline(String page) {
    return parse(page).headings().stream().map(heading -> heading.indexOf(' ')).toList();
  }

  private static List<String> links(String page) {
    return parse(page).links().stream()
        .map(link -> link.target().replaceFirst("#.*", ""))
        .filter(target -> target.endsWith(".md"))
        .map(target -> Path.of(page).resolveSibling(target).normalize().toString())
        .toList();
  }

  private static Markdown parse(String page) {
    return Markdown.parse(page, Specimen.read(House.ROOT.resolve(page)));
  }
}
