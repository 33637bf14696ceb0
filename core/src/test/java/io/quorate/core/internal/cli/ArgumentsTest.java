package io.quorate.core.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ArgumentsTest {
  private static Arguments parse(String line) {
    return Arguments.parse(List.of(line.split(" ")), List.of("--seed"), List.of("--json"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "show x --seed -7 --json",
        "--seed=-7 show --json=true x",
        "--seed 1 --json --seed -7 -- show x"
      })
  void options_accept_both_forms_in_any_position(String line) {
    Arguments parsed = parse(line);
    assertThat(parsed.expect("command", "NAME")).containsExactly("show", "x");
    assertThat(parsed.number("--seed", -9, 9)).isEqualTo(-7);
    assertThat(parsed.isOn("--json")).isTrue();
  }

  @Test
  void an_argument_that_the_jvm_could_not_decode_is_rejected_without_being_shown() {
    assertThatThrownBy(() -> parse("show secret\uFFFD"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageMatching(
            "an argument is not valid in the locale's encoding, \\S+; set LC_ALL=C.UTF-8 and pass"
                + " UTF-8");
    assertThat(parse("city=北京").operands()).containsExactly("city=北京");
  }

  @Test
  void operands_may_look_like_options_after_two_dashes() {
    Arguments parsed = parse("--json=false -a=1 -- --seed");
    assertThat(parsed.expect("ENTRY...")).containsExactly("-a=1", "--seed");
    assertThat(parsed.isOn("--json")).isFalse();
    assertThat(parsed.number("--seed", 0, 9, 4)).isEqualTo(4);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          show x --sead=secret     | --sead: unknown option
          show x --seed            | --seed: missing (expected: a value)
          show x --seed --json     | --seed: missing (expected: a value)
          show x --seed=           | --seed: missing (expected: a value)
          show x --seed 10         | --seed: 10 (expected: a whole number, 0..9)
          show x --seed 1.5        | --seed: 1.5 (expected: a whole number, 0..9)
          show x --seed 1 --seed 1 | --seed: repeated; give this option only once
          show x --json=yes        | --json: yes (expected: one of true, false)
          show x --json            | --json: not an option of show
          shew x                   | command: shew (expected: one of show, list)
          --seed 1                 | command: missing (expected: one of show, list)
          show                     | NAME: missing (expected: a value)
          show x y                 | y: unexpected argument
          """)
  void an_error_names_the_argument_and_the_rule(String line, String message) {
    assertThatThrownBy(
            () -> {
              Arguments parsed = parse(line).eachOnce();
              parsed.only(List.of("--seed"), parsed.subcommand("show", "list"));
              parsed.expect("command", "NAME");
              parsed.number("--seed", 0, 9);
            })
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(message);
  }
}
