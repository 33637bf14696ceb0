package io.quorate.gateway.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.gateway.types.Sample;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The edges of the proto3 JSON mapping. In the tables, single quotes stand for double quotes. */
class StrictMappingTest {
  private final Oracle oracle = new Oracle(0);

  static ByteString json(String text) {
    return ByteString.copyFromUtf8(text.replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {oneInt32: 1}                                      | invalid JSON at byte 1
          {'oneInt32': 1 /* one */}                          | invalid JSON at byte 15
          {'oneInt32': 01}                                   | invalid JSON at byte 14
          {'oneDouble': NaN}                                 | oneDouble: invalid JSON at byte 14
          {'oneString': '\\ud83c'}                           | oneString: invalid JSON at byte 21
          {'oneInt32': 1} x                                  | unexpected text after the JSON value
          {'oneInt32': 1, 'oneInt32': 2}                     | oneInt32: is given more than once
          {'oneInt32': 0, 'one_int32': 2}                    | one_int32: is given more than once
          {'oneStruct': {'a': 1, 'b': 2, '\\u0061': 3}}      | oneStruct.a: is given more than once
          {'byInt32': {'1': 1, '1.0': 2}}                    | byInt32.1: is given more than once
          {'oneInt32': [5]}                                  | oneInt32: Not an int32 value: an array
          {'oneString': ['a']}                               | oneString: an array (expected: a string)
          {'oneString': 123}                                 | oneString: 123 (expected: a string)
          {'oneString': true}                                | oneString: true (expected: a string)
          {'oneBytes': 1234}                                 | oneBytes: 1234 (expected: a base64
          {'oneFieldMask': 5}                                | oneFieldMask: 5 (expected: a string of
          {'oneBool': 'true'}                                | oneBool: "true" (expected: true or false)
          {'oneFloat': '1f'}                                 | oneFloat: "1f" (expected: a number
          {'oneFloat': ' 1'}                                 | oneFloat: " 1" (expected: a number
          {'oneFloat': 3.402824e38}                          | oneFloat: 3.402824e38 (expected: a number
          {'oneDouble': 1.797694e308}                        | oneDouble: 1.797694e308 (expected: a number
          {'oneValue': 1e999}                                | oneValue: 1e999 (expected: a number
          {'oneTimestamp': '2025-31-12T00:00:00Z'}           | oneTimestamp: "2025-31-12T00:00:00Z" (exp
          {'oneTimestamp': '2025-02-29T00:00:00Z'}           | oneTimestamp:
          {'oneTimestamp': '2025-01-01T24:00:00Z'}           | oneTimestamp:
          {'oneTimestamp': '2016-12-31T23:59:60Z'}           | oneTimestamp:
          {'oneTimestamp': '2025-1-1T0:0:0Z'}                | oneTimestamp:
          {'oneTimestamp': '2025-01-01T00:00:00+25:00'}      | oneTimestamp:
          {'oneTimestamp': '2025-01-01T00:00:00.Z'}          | oneTimestamp:
          {'oneTimestamp': '2025-01-01T00:00:00.0000000001Z'} | oneTimestamp:
          {'oneDuration': '1.0000000001s'}                   | oneDuration:
          {'oneDuration': '+1s'}                             | oneDuration:
          {'oneDuration': '1.s'}                             | oneDuration:
          {'oneAny': {'@type': 'x/google.protobuf.Duration'}} | oneAny.value: is missing
          {'oneAny': {'@type': 'x/google.protobuf.Value', 'value': 1, 'y': 2}} | oneAny.y: is unknown
          """)
  void invalid_input_that_json_format_accepts_is_rejected(String text, String message) {
    assertThat(oracle.parsedByJsonFormat(json(text))).isNotNull();
    assertThatThrownBy(() -> oracle.read(json(text)))
        .isInstanceOf(InvalidRequestException.class)
        .hasMessageStartingWith(message);
  }

  @Test
  void ignoring_unknown_values_does_not_ignore_invalid_ones() {
    Oracle lenient = new Oracle(1);
    assertThat(lenient.parsedByJsonFormat(json("{'oneColor': 1.5}"))).isNotNull();
    assertThatThrownBy(() -> lenient.read(json("{'oneColor': 1.5}")))
        .hasMessageStartingWith("oneColor: Not an int32 value: 1.5");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'oneInt32': 2147483648}                  | oneInt32: Not an int32 value: 2147483648 (expected: an integer from -2147483648 to 2147483647)
          {'oneInt64': '-9223372036854775809'}      | oneInt64: Not an int64
          {'oneUint64': 18446744073709551616}       | oneUint64: Not a uint64
          {'oneUint64': 2e19}                       | oneUint64: Not a uint64
          {'oneUint32': -1}                         | oneUint32: Not a uint32
          {'oneInt32': ''}                          | oneInt32: Not an int32
          {'oneInt32': 0.5}                         | oneInt32: Not an int32
          {'oneBytes': 'a'}                         | oneBytes: "a" (expected: a base64 string)
          {'oneBytes': '+_8='}                      | oneBytes: "+_8=" (expected: a base64 string)
          {'oneColor': 'PINK'}                      | oneColor: "PINK" (expected: a value of types.Color)
          {'legacy': {'id': 1, 'size': 3}}          | legacy.size: 3 (expected: a value of
          {'legacy': {}}                            | legacy.id: is missing
          {'legacy': {'id': null}}                  | legacy.id: is missing
          {'legacy': {'id': 1, '[types.remark]': ''}} | legacy[types.remark]: is unknown
          {'manySample': [{}, {'manyInt32': [null]}]} | manySample[1].manyInt32[0]: Not an int32
          {'byInt32': {'1': null}}                  | byInt32.1: Not an int32
          {'bySfixed32': {'x': '1'}}                | bySfixed32.x: Not an int32
          {'chosenUint32': 0, 'chosenString': ''}   | chosenString: conflicts with
          {'oneFieldMask': {'paths': ['a']}}        | oneFieldMask: an object (expected: a string of comma-separated paths
          {'oneTimestamp': '0001-01-01T00:00:00+01:00'} | oneTimestamp:
          {'oneDuration': '315576000001s'}          | oneDuration:
          {'oneAny': {'oneInt32': 1}}               | oneAny.@type: is missing
          {'oneAny': {'@type': 'types.Sample'}}     | oneAny.@type: "types.Sample" (expected: the URL
          {'oneAny': {'@type': 'x/types.Other'}}    | oneAny.@type: "x/types.Other" (expected: the URL
          []                                        | an array (expected: an object with the fields of types.Sample)
          """)
  void error_names_field_value_and_rule(String text, String message) {
    assertThat(oracle.parsedByJsonFormat(json(text))).isNull();
    assertThatThrownBy(() -> oracle.read(json(text)))
        .isInstanceOf(InvalidRequestException.class)
        .hasMessageStartingWith(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\ufeff {\r\n\t'oneInt32' : '007' } ",
        "{'oneInt32': 1.50e2, 'oneInt64': '+5', 'oneUint32': -0, 'oneSint32': 100e-2}",
        "{'oneUint64': 1844674407370955161.5e1, 'oneInt64': -9223372036854775808.000}",
        "{'oneDouble': '.5', 'oneFloat': 1e-60, 'manyDouble': [0.1, 123456789012345678901234e-3]}",
        "{'manyBytes': ['-_8', '+/8=', 'YQ', 'YQ==', '']}",
        "{'manyColor': ['SCARLET', 2, '2', 77]}",
        "{'oneTimestamp': '2024-02-29T23:59:59.1-08:30', 'oneDuration': '-0.5000000000s'}",
        "{'oneFieldMask': 'a,,bC.d_e,*'}",
        "{'oneSample': null, 'manyValue': null, 'byInt32': null, 'oneValue': null}",
        "{'chosenString': null, 'chosenUint32': 1, 'manyNullValue': [null, 'NULL_VALUE', 0]}",
        "{'oneAny': {'oneAny': {'value': '1s', '@type': 'x/google.protobuf.Duration'},"
            + " '@type': 'x/types.Sample', 'oneInt32': 1}}",
        "{'one\\u0049nt32': 1, 'other name': 'a\\/b'}"
      })
  void unusual_spelling_means_the_same_as_in_json_format(String text) throws Exception {
    assertThat(oracle.checkJson(json(text))).isTrue();
  }

  @Test
  void unknown_fields_and_enum_values_can_be_ignored() throws Exception {
    ByteString text =
        json(
            "{'x': [{'y': 1}], 'oneColor': 'PINK', 'manyColor': ['PINK', 'RED'], 'colorsByName':"
                + " {'\\n': 'PINK', '\\t': 'R\\u0045D'}, 'legacy': {'id': 1, 'size': 3}}");
    assertThat(new Oracle(1).checkJson(text)).isTrue();
  }

  @Test
  void numbers_are_rounded_once_and_keep_their_sign() throws Exception {
    Sample message =
        Sample.parseFrom(oracle.read(json("{'oneFloat': 16777217.0000000001, 'oneDouble': -0}")));
    assertThat(message.getOneFloat()).isEqualTo(16_777_218f);
    assertThat(Double.toString(message.getOneDouble())).isEqualTo("-0.0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"80", "c080", "e09fbf", "eda080", "f08fbfbf", "f4908080", "e282", "0a"})
  void string_with_invalid_utf8_or_a_control_character_is_rejected(String hex) {
    ByteString text =
        json("{'oneString': '")
            .concat(ByteString.copyFrom(HexFormat.of().parseHex(hex)))
            .concat(json("'}"));
    assertThatThrownBy(() -> oracle.read(text))
        .hasMessageStartingWith("oneString: invalid JSON at");
  }
}
