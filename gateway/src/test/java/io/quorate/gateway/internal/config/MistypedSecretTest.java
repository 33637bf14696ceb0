package io.quorate.gateway.internal.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gateway.GatewayConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Errors in a configuration file report the position of a secret, but not its text. */
final class MistypedSecretTest {
  /** Hexadecimal, so that it can also be the digits of an escape sequence. */
  private static final String SECRET = "fade5eed";

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          redis: redis://PW@h:1/x             | :2:8: redis: "redis://***@h:1/x" (expected: redis:
          redis: PW@h                         | redis: "***@h"
          redis: password:PW                  | redis: "password:***"
          redis: {password: *PW}              | :2:19: found undefined alias (expected: YAML)
          redis: {password: !PW!x }           | found undefined tag handle (expected: YAML)
          redis: {url: redis://h, password: !PW } | redis.password: "" (expected: text)
          redis: {url: redis://h, password: &PW } | redis.password: "" (expected: text)
          redis: {password: @PW}              | a character that needs quotes (expected: YAML)
          redis: {password: "\\qPW"}          | found unknown escape character (expected: YAML)
          redis: {password: "\\UxPW"}         | of 8 hexadecimal numbers (expected: YAML)
          redis: {password: "\\UPW"}          | (expected: YAML)
          redis: >PW                          | indentation indicators (expected: YAML)
          redis: {password:PW}                | :2:9: redis.password…: no such field
          redis: {password=PW}                | redis.password…: no such field
          redis: {password PW}                | redis.password…: no such field
          redis: {password: a,PW}             | redis.…: no such field
          redis: {pasword: PW}                | redis.pasword: no such field
          redis: {!env KEY : a}               | redis.KEY: no such field
          redis: {url: redis://h, password: !env A:PW}       | redis.password: !env A… (expected
          redis: {url: redis://h, password: !env A-PW}       | redis.password: !env A… (expected
          redis: {url: redis://h, password: !env A PW}       | redis.password: !env A… (expected
          redis: {url: redis://h, password: !env "${A:-PW}"} | redis.password: !env … (expected
          redis: {password: PW, password: PW} | redis.password: is defined twice
          callers: keys:PW                    | callers: a single value (expected: fields
          callers: {keys: [PW]}               | callers.keys[0]: a single value (expected: fields
          callers: {keys: {name: a, sha256: PW}} | sha256: "***" (expected: the SHA-256
          """)
  void a_password_is_not_quoted(String line, String message) throws IOException {
    assertRejected("services: [{name: a.B, to: a}]\n" + line, message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          x-key:PW         | set: a single value (expected: NAME: VALUE)
          {x-key:PW}       | set: "…" (expected: the name of a header
          {x-key:PW: a}    | set: "x-key…" (expected: the name of a header
          {x-key: a,PW}    | set.…: "" (expected: text)
          {x-key: "PW\\n"} | set.x-key: an invalid character (expected: printable ASCII)
          """)
  void the_value_of_a_header_is_not_quoted(String set, String message) throws IOException {
    String headers = "headers: {request: {set: " + set + "}}";
    assertRejected("services: [{name: a.B, to: a, " + headers + "}]", message);
    assertRejected("routes: [{name: a, path: /a, to: 'http://a', " + headers + "}]", message);
  }

  private void assertRejected(String yaml, String message) throws IOException {
    Path file = Files.writeString(directory.resolve("g.yaml"), yaml.replace("PW", SECRET));
    assertThatThrownBy(() -> GatewayFile.read(file, Map.of("KEY", SECRET)))
        .isInstanceOf(GatewayConfigException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining(SECRET)
        .hasNoCause();
  }
}
