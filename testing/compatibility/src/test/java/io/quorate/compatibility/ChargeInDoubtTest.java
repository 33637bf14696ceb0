package io.quorate.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a charge with an unknown outcome keeps its idempotency key across upgrades and
 * rollbacks. Newer releases <em>settle</em> such a charge: they repeat it to learn its result
 * before they compensate it.
 *
 * <p>In each table row, the left side lists successive processes, each with its release (old or
 * new) and the provider's behaviour for each of its requests. The right side lists the requests
 * that the provider must receive, and then the saga's outcome.
 */
@Tag("long")
@Tag("compatibility")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ChargeInDoubtTest {
  private static final String WITHOUT_SETTLING =
      """
      old hangs, new ok                           | TRY TRY Done
      new hangs, old ok                           | TRY TRY Done
      old hangs, new lost ok ok                   | TRY TRY TRY CANCEL:ch_1 Undone
      old lost hangs, new ok                      | TRY CANCEL:none CANCEL:none Undone
      new lost ok hangs, old ok                   | TRY TRY CANCEL:ch_1 CANCEL:ch_1 Undone
      new lost hangs, old ok                      | TRY TRY CANCEL:none Undone
      new lost lost hangs, old lost hangs, new ok | TRY TRY TRY CANCEL:none CANCEL:none CANCEL:none Undone
      """;

  private static final String WITH_SETTLING =
      """
      old hangs, new ok                              | TRY TRY Done
      new hangs, old ok                              | TRY TRY Done
      old hangs, new lost ok ok                      | TRY TRY TRY CANCEL:ch_1 Undone
      new hangs, old lost ok ok                      | TRY TRY TRY CANCEL:ch_1 Undone
      old lost hangs, new ok ok                      | TRY TRY TRY CANCEL:ch_1 Undone
      new lost hangs, old ok ok                      | TRY TRY TRY CANCEL:ch_1 Undone
      old lost ok hangs, new ok                      | TRY TRY CANCEL:ch_1 CANCEL:ch_1 Undone
      new lost ok hangs, old ok                      | TRY TRY CANCEL:ch_1 CANCEL:ch_1 Undone
      new lost lost hangs, old lost hangs, new ok ok | TRY TRY TRY TRY TRY TRY CANCEL:ch_1 Undone
      """;

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = WITHOUT_SETTLING)
  void the_action_is_sent_under_one_key_and_never_after_its_compensation(
      String runs, String expected) throws Exception {
    Release withoutSettling =
        Release.earlier(ChargeInDoubt.class).stream()
            .filter(release -> release.name().equals("3661fcea"))
            .findAny()
            .orElseThrow();

    assertRequests(withoutSettling, runs, expected);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = WITH_SETTLING)
  void either_release_settles_the_action_before_it_compensates(String runs, String expected)
      throws Exception {
    List<Release> withSettling = Release.firstAndLast("bcf0be03", ChargeInDoubt.class);
    assertThat(withSettling).isNotEmpty();

    for (Release earlier : withSettling) {
      assertRequests(earlier, runs, expected);
    }
  }

  private void assertRequests(Release earlier, String runs, String expected) throws Exception {
    Path data = Files.createDirectory(directory.resolve(earlier.name()));
    List<String> printed = new ArrayList<>();
    for (String run : List.of(runs.split(", "))) {
      Release release = run.startsWith("old") ? earlier : Release.current();
      ChildJvm.run(release, ChargeInDoubt.class, data, run.substring(4))
          .lines()
          .filter(line -> line.matches("\\S+"))
          .forEach(printed::add);
    }

    assertThat(String.join(" ", printed))
        .as("handover with %s", earlier)
        .isEqualTo(expected.replaceAll("TRY|CANCEL", "7#pay/$0"));
  }
}
