package io.quorate.raftsim.soak;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class WriteCheckerTest {
  private final Findings findings = new Findings(what -> {});
  private final WriteChecker writeChecker = new WriteChecker(findings);

  @Test
  void consistent_responses_produce_no_findings() {
    writeChecker.wrote(1, 1, 11);
    writeChecker.unknown(1);
    writeChecker.refused(1, 13);
    writeChecker.wrote(1, 3, 14);
    writeChecker.saw(1, 2, 12);
    writeChecker.checkFinalVersion(1, 3);
    writeChecker.checkFinalVersion(2, 0);
    assertThat(findings.all()).isEmpty();
    assertThat(writeChecker.acknowledged()).isEqualTo(2);
  }

  @Test
  void a_lost_acknowledged_write_is_detected() {
    writeChecker.wrote(1, 1, 11);
    writeChecker.checkFinalVersion(1, 0);
    assertThat(findings.all()).singleElement().asString().contains("the final version is 0");
  }

  @Test
  void two_acknowledged_writes_with_the_same_version_are_detected() {
    writeChecker.wrote(1, 1, 11);
    writeChecker.wrote(1, 1, 12);
    assertThat(findings.all())
        .containsExactly(
            "k1: two acknowledged writes made version 1",
            "k1: version 1 has two values, 11 and 12");
  }

  @Test
  void a_write_applied_twice_is_detected() {
    writeChecker.wrote(1, 1, 11);
    writeChecker.checkFinalVersion(1, 2);
    assertThat(findings.all()).singleElement().asString().contains("do not explain");
  }

  @Test
  void a_read_of_a_rejected_write_is_detected() {
    writeChecker.refused(1, 11);
    writeChecker.unknown(1);
    writeChecker.saw(1, 1, 11);
    writeChecker.checkFinalVersion(1, 1);
    assertThat(findings.all()).containsExactly("k1: value 11 was refused, and applied");
  }
}
