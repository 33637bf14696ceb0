package io.quorate.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.check.Finding;
import io.quorate.demo.load.Answers;
import io.quorate.demo.view.Screen;
import io.quorate.demo.view.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the final report. */
final class ReportTest {
  @Test
  void a_run_that_stalled_before_its_first_answer_still_prints_the_audit() {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    Screen screen = new Screen(new PrintStream(output, true, UTF_8), Terminal.PLAIN, () -> 0);
    Finding unfinished = new Finding("every order ended", "400 placed, 0 answered", false);
    assertThat(new Report(screen).print(new Answers(), List.of(), null, List.of(unfinished)))
        .isFalse();
    assertThat(output.toString(UTF_8))
        .containsSubsequence("400 placed, 0 answered", "1 of 1 invariants are broken");
  }
}
