package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.docs.TextRules.Text;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pages, Javadoc, comments and messages use the words of the field. */
final class WordsTest {
  /** A phrase for each row of the list, in its order. */
  private static final List<String> PHRASES =
      List.of(
          "an entry that a majority agreed on",
          "the record is forced to disk",
          "while the log is away",
          "the transaction is set aside",
          "it has a next moment",
          "contradictions are told",
          "they say something true",
          "a rotten record",
          "nothing leaves before it is durable",
          "looked up and not guessed",
          "the leader loses its office",
          "it does no harm",
          "says what it amounts to",
          "whoever takes itself for the leader",
          "it asks nobody who they are",
          "a way in from the network",
          "its namesake takes over",
          "a no is final",
          "围栏令牌",
          "强制落盘",
          "跨度",
          "多数投票者",
          "日志不在",
          "险情",
          "搭下一条强制记录的车",
          "都只说真话",
          "亲手弄坏",
          "从外面进来",
          "一种看法",
          "用什么来考验");

  private static List<Finding> in(String name, String text) {
    return Words.findings(List.of(new Text(name, text)));
  }

  @Tag("integration")
  @Test
  void the_words_are_those_of_the_field() {
    assertThat(Allowance.apply("words", Words.findings(TextRules.all()), Allowance.ALL)).isEmpty();
  }

  @Test
  void each_phrase_is_found() {
    assertThat(PHRASES).hasSameSizeAs(Words.rows());
    for (int i = 0; i < PHRASES.size(); i++) {
      Words.Row row = Words.rows().get(i);
      assertThat(in("a.md", "One.\n" + PHRASES.get(i) + "\n"))
          .as(PHRASES.get(i))
          .anyMatch(found -> found.line() == 2 && found.what().contains(row.write()));
    }
  }

  @Test
  void comments_and_messages_are_read_and_names_are_not() {
    assertThat(in("A.java", "/** Not\n * forced. */ class A { String s = \"a rotten record\"; }"))
        .extracting(Finding::line)
        .containsExactly(2L, 2L);
    assertThat(in("A.java", "class A { boolean forced; /** {@code forced} */ int rotten; }"))
        .isEmpty();
    assertThat(in("a.md", "`forced`\n```sh\n./a forced\n```\n[a](b/rotten.md)")).isEmpty();
    assertThat(in("a.md", "```text\nforced to disk\n```\n")).hasSize(1);
  }

  @Test
  void a_phrase_over_two_lines_is_found() {
    assertThat(in("A.java", "/**\n * It does\n * no harm.\n */\nclass A {}")).hasSize(1);
    assertThat(in("A.java", "// The log is\n// away.\nclass A {}")).hasSize(1);
  }
}
