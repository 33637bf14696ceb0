package io.quorate.gateway.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.FieldMask;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.Timestamp;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.quorate.gateway.types.Legacy;
import io.quorate.gateway.types.Sample;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Response bodies, error details, and messages that have no JSON form. */
class ResponseWriterTest {
  private final Oracle oracle = new Oracle(0);

  private static String write(Message message, String field) throws Exception {
    return new ResponseWriter(message.getDescriptorForType(), field, Oracle.SETTINGS)
        .write(message.toByteArray())
        .data()
        .toStringUtf8()
        .replace('"', '\'');
  }

  @Test
  void response_body_is_one_field_or_its_default() throws Exception {
    Sample message = Sample.newBuilder().setOneInt32(1).addManyInt64(2).setRenamed("a").build();
    assertThat(write(message, "many_int64")).isEqualTo("['2']");
    assertThat(write(message, "renamed")).isEqualTo("'a'");
    assertThat(write(message, "many_sample")).isEqualTo("[]");
    assertThat(write(message, "by_string")).isEqualTo("{}");
    assertThat(write(message, "legacy")).isEqualTo("{}");
    assertThat(write(message, "one_duration")).isEqualTo("'0s'");
    Legacy legacy = Legacy.newBuilder().setId(1).build();
    assertThat(write(legacy, "title")).isEqualTo("'untitled'");
    assertThat(write(legacy, "limit")).isEqualTo("4000000000");
  }

  @Test
  void duplicate_map_key_is_written_once_with_its_last_value() throws Exception {
    ByteString first = Sample.newBuilder().putByInt32(1, 1).putByInt32(2, 2).build().toByteString();
    ByteString second = Sample.newBuilder().putByInt32(1, 3).build().toByteString();
    ByteString wire = ByteString.copyFrom(Collections.nCopies(50_000, first)).concat(second);
    assertThat(oracle.write(wire)).isEqualTo("{\"byInt32\":{\"2\":2,\"1\":3}}");
  }

  @Test
  void field_mask_path_keeps_its_capitals() throws Exception {
    FieldMask mask = FieldMask.newBuilder().addPaths("firstName").addPaths("line_1.a_b").build();
    assertThat(write(mask, "")).isEqualTo("'firstName,line1.aB'");
  }

  @Test
  void oneof_forgets_a_message_that_another_field_has_replaced() throws Exception {
    Sample first = Sample.newBuilder().setChosenSample(Sample.newBuilder().setOneInt32(1)).build();
    Sample other = Sample.newBuilder().setChosenString("a").build();
    Sample last = Sample.newBuilder().setChosenSample(Sample.newBuilder().setOneBool(true)).build();
    assertThat(
            oracle.write(
                first.toByteString().concat(other.toByteString()).concat(last.toByteString())))
        .isEqualTo("{\"chosenSample\":{\"oneBool\":true}}");
  }

  @Test
  void map_entry_with_an_undeclared_value_of_a_closed_enum_is_an_unknown_field() throws Exception {
    // id: 1, sizes_by_name: {"a": LARGE}, sizes_by_name: {"a": 3}
    byte[] wire = HexFormat.of().parseHex("0801" + "3a050a01611005" + "3a050a01611003");
    assertThat(new ResponseWriter(Legacy.getDescriptor(), "", Oracle.SETTINGS).write(wire).data())
        .isEqualTo(StrictMappingTest.json("{'id':1,'sizesByName':{'a':'LARGE'}}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          one_sample {one_value {number_value: nan}} | one_sample.one_value: NaN (expected: a finite
          one_timestamp {seconds: 253402300800}      | one_timestamp: 253402300800 s and 0 ns (expected
          one_duration {seconds: 1 nanos: -1}        | one_duration: 1 s and -1 ns (expected
          one_any {type_url: "x/types.Other"}        | one_any: "x/types.Other" (expected: the URL of
          legacy {}                                  | legacy.id: is missing
          """)
  void value_without_a_json_form_is_named(String text, String message) throws Exception {
    Sample.Builder sample = Sample.newBuilder();
    TextFormat.merge(text, sample);
    assertThatThrownBy(() -> oracle.write(sample.buildPartial().toByteString()))
        .isInstanceOf(InvalidProtocolBufferException.class)
        .hasMessageStartingWith(message);
  }

  @ParameterizedTest
  @CsvSource({
    "08, the rest of a varint",
    "08ffffffffffffffffffff01, a varint of at most ten bytes",
    "620561, 5 more bytes",
    "62ffffffffffffffffff01, 18446744073709551615 more bytes",
    "6201ff, UTF-8",
    "0001, a field number",
    "0c, a valid wire type",
    "0f, a valid wire type",
    "0b14, a valid wire type",
    "0b0801, the rest of a varint",
    "c20103000000, 4 more bytes"
  })
  void malformed_message_is_a_typed_error(String hex, String rule) {
    assertThatThrownBy(() -> oracle.write(ByteString.copyFrom(HexFormat.of().parseHex(hex))))
        .isInstanceOf(InvalidProtocolBufferException.class)
        .hasMessageContaining("(expected: " + rule);
  }

  @Test
  void nesting_is_limited() throws Exception {
    ByteString wire = ByteString.EMPTY;
    for (int depth = 0; depth < 300; depth++) {
      wire = RandomMessages.delimited(Sample.ONE_SAMPLE_FIELD_NUMBER, List.of(wire));
    }
    ByteString messages = wire;
    assertThatThrownBy(() -> oracle.write(messages)).hasMessageContaining("at most 300 levels");
    assertThatThrownBy(() -> oracle.write(ByteString.copyFromUtf8("\u000b".repeat(100_000))))
        .hasMessageContaining("at most 100 nested groups");
  }

  @Test
  void size_of_the_json_is_limited() {
    Sample empties =
        Sample.newBuilder()
            .addAllManySample(Collections.nCopies(100_000, Sample.getDefaultInstance()))
            .build();
    assertThatThrownBy(() -> new Oracle(2).write(empties.toByteString()))
        .isInstanceOf(InvalidProtocolBufferException.class)
        .hasMessageContaining("the JSON output is too large");
  }

  @Test
  void error_detail_that_cannot_be_converted_keeps_its_type_and_bytes() {
    Status status =
        Status.newBuilder()
            .setCode(9)
            .addDetails(Any.newBuilder().setTypeUrl("x/a.B").setValue(ByteString.copyFromUtf8("a")))
            .addDetails(Any.pack(Timestamp.newBuilder().setNanos(1_000_000_000).build(), "x"))
            .addDetails(Any.pack(ErrorInfo.newBuilder().setReason("R").build(), "x"))
            .build();
    assertThat(ResponseWriter.error(status, JsonSettings.defaults()).toStringUtf8())
        .isEqualTo(
            ("{'code':9,'details':[{'@type':'x/a.B','@bytes':'YQ=='},"
                    + "{'@type':'x/google.protobuf.Timestamp','@bytes':'EICU69wD'},"
                    + "{'@type':'x/google.rpc.ErrorInfo','reason':'R'}]}")
                .replace('\'', '"'));
  }
}
