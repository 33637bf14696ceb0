package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the POMs, CI scripts and README agree on modules, test tags and commands. */
final class BuildTest {
  private static String read(String file) {
    return Repository.read(Repository.ROOT.resolve(file));
  }

  private static List<String> matches(String text, String pattern) {
    return Pattern.compile(pattern).matcher(text).results().map(found -> found.group(1)).toList();
  }

  @Test
  void exactly_the_artifacts_of_the_bom_are_deployed() {
    assertThat(
            Repository.modules().stream()
                .filter(module -> read(module + "/pom.xml").contains("<unpublished>false")))
        .containsExactlyElementsOf(Repository.published());
    assertThat(Repository.published().stream().map(Repository::artifactId))
        .containsExactlyInAnyOrderElementsOf(
            matches(read("tools/bom/pom.xml"), "(?m)^ {8}<artifactId>(quorate-.*)</"));
  }

  @Test
  void all_other_modules_are_excluded_from_publishing() {
    List<String> published = Repository.published();
    Stream<String> others =
        Repository.modules().stream()
            .filter(
                module -> !published.contains(module) && !module.startsWith("benchmarks/peers/"))
            .map(Repository::artifactId);
    assertThat(matches(read("pom.xml"), "<excludeArtifact>(.*)</"))
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(Stream.of("quorate-parent"), others).toList());
  }

  @Test
  void ci_runs_the_test_command_of_the_readme_as_it_is_printed() {
    assertThat(matches(read(".ci/run"), "(?m)^ *stage verify \\d+ (.*)$"))
        .isEqualTo(matches(read("README.md"), "(?m)^(\\./mvnw verify.*?) *#"));
  }

  @Test
  void every_tag_of_a_test_is_selected_by_a_script() {
    assertThat(
            TextRules.all().stream()
                .filter(text -> text.name().endsWith(".java") && !text.name().startsWith("docs/"))
                .flatMap(text -> matches(text.text(), "@Tag\\(\"(.*?)\"").stream()))
        .allMatch(tag ->
            tag.matches(
                "integration|containers|extended|long|compatibility|clusters|repeat|scaled"));
  }

  @Test
  void the_default_long_run_covers_every_folder_with_tests_of_its_tiers() {
    String script = read(".ci/long");
    List<String> covered = new ArrayList<>();
    for (String module : matches(script, "(?m)^all=\\((.*)\\)$").getFirst().split(" ")) {
      List<String> folders = matches(script, "(?m)^  " + module + "[ )].* echo (.*) ;;$");
      covered.addAll(List.of((folders.isEmpty() ? module : folders.getFirst()).split(" ")));
    }

    assertThat(TextRules.all())
        .filteredOn(text -> text.name().matches("(?!examples/).*/src/test/.*\\.java"))
        .filteredOn(text -> !matches(text.text(), "@Tag\\(\"(extended|long|scaled)").isEmpty())
        .map(text -> text.name().replaceFirst("/src/test/.*", ""))
        .isNotEmpty()
        .isSubsetOf(covered);
  }
}
