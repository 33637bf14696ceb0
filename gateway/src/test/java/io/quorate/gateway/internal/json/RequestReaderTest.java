package io.quorate.gateway.internal.json;

import static io.quorate.gateway.internal.json.StrictMappingTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Struct;
import io.quorate.gateway.types.Legacy;
import io.quorate.gateway.types.Sample;
import io.quorate.gateway.types.UpdateSampleRequest;
import io.quorate.gateway.types.Upload;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Path variables, queries, update masks, and the limits on memory and time. */
@Timeout(300)
class RequestReaderTest {
  private static final JsonSettings INFERRING =
      Oracle.SETTINGS.with(true, Set.of(), false, false, true);

  private final Oracle oracle = new Oracle(0);

  private String read(String body, Map<String, String> path, String query, String content)
      throws Exception {
    byte[] wire =
        RequestReader.of(Sample.getDescriptor(), body, List.copyOf(path.keySet()), Oracle.SETTINGS)
            .read(path, query, "", json(content));
    return oracle.printer.print(Sample.parseFrom(wire)).replace('"', '\'');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          one_string            | path | {'oneString':'body'}                       | {'oneString':'path'}
          one_int32             | 0    | {'oneInt32':5}                             | {}
          one_duration          | 1s   | {'oneDuration':'2.5s'}                     | {'oneDuration':'1s'}
          one_field_mask        | a    | {'oneFieldMask':'b'}                       | {'oneFieldMask':'a'}
          one_duration.seconds  | 1    | {'oneDuration':'2.5s'}                     | {'oneDuration':'1.500s'}
          chosen_uint32         | 1    | {'chosenString':'body'}                    | {'chosenUint32':1}
          one_sample.one_int32  | 1    | {'oneSample':{'oneInt32':2,'oneBool':true}} | {'oneSample':{'oneInt32':1,'oneBool':true}}
          one_sample.one_int32  | 1    | {'oneSample':null}                         | {'oneSample':{'oneInt32':1}}
          legacy.id             | 1    | {'legacy':{'title':'a'}}                   | {'legacy':{'id':1,'title':'a'}}
          """)
  void path_variable_replaces_the_value_in_the_body(
      String field, String value, String body, String expected) throws Exception {
    assertThat(read("*", Map.of(field, value), "", body)).isEqualTo(expected);
  }

  @Test
  void query_sets_scalars_lists_and_well_known_types() throws Exception {
    String query =
        "oneBool=true&many_int32=1&manyInt32=02&oneBoolValue=false&oneValue=[1]&legacy.id=1"
            + "&legacy.part.weight=2&oneTimestamp=2025-01-01T01:00:00%2B01:00";
    assertThat(read("", Map.of(), query, ""))
        .isEqualTo(
            "{'oneBool':true,'manyInt32':[1,2],'oneTimestamp':'2025-01-01T00:00:00Z',"
                + "'oneValue':[1.0],'oneBoolValue':false,'legacy':{'id':1,'part':{'weight':2.0}}}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          oneTimestamp=2025-31-12T00:00:00Z | one_timestamp: "2025-31-12T00:00:00Z" (expected: a valid RFC
          oneSample.oneInt32=x              | one_sample.one_int32: Not an int32 value: "x"
          oneBool=1                         | one_bool: "1" (expected: true or false)
          chosenUint32=1                    | chosen_uint32: conflicts with another field
          oneStruct={}x                     | one_struct: unexpected text after the JSON value
          legacy.title=a                    | legacy.id: is missing
          chosenString=a                    | chosenString: is not a known parameter
          """)
  void invalid_parameter_is_named(String query, String message) {
    assertThatThrownBy(() -> read("chosen_string", Map.of(), query, "'body'"))
        .isInstanceOf(InvalidRequestException.class)
        .hasMessageStartingWith(message);
  }

  @Test
  void required_field_of_the_request_must_be_set() {
    RequestReader reader = RequestReader.of(Legacy.getDescriptor(), "", List.of(), Oracle.SETTINGS);
    assertThatThrownBy(() -> reader.read(Map.of(), "", "", ByteString.EMPTY))
        .hasMessageStartingWith("id: is missing");
  }

  @Test
  void ignored_prefix_covers_parameters_that_are_not_fields() throws Exception {
    JsonSettings settings =
        Oracle.SETTINGS.with(false, Set.of("utm_*", "one*", "renamed"), false, false, false);
    RequestReader reader = RequestReader.of(Sample.getDescriptor(), "", List.of(), settings);
    String query = "utm_source=%zz&utm_=&renamed=key&oneInt32=1&oneMore=2";
    assertThat(Sample.parseFrom(reader.read(Map.of(), query, "", ByteString.EMPTY)))
        .isEqualTo(Sample.newBuilder().setOneInt32(1).build());
    assertThatThrownBy(() -> reader.read(Map.of(), "utm=1", "", ByteString.EMPTY))
        .hasMessageStartingWith("utm: is not a known parameter");
  }

  @Test
  void http_body_in_a_field_passes_through_in_both_directions() throws Exception {
    ByteString data = ByteString.copyFrom(new byte[300_000]);
    byte[] wire =
        RequestReader.of(Upload.getDescriptor(), "file", List.of("name"), Oracle.SETTINGS)
            .read(Map.of("name", "a"), "", "image/png", data);
    assertThat(Upload.parseFrom(wire).getName()).isEqualTo("a");
    assertThat(new ResponseWriter(Upload.getDescriptor(), "file", Oracle.SETTINGS).write(wire))
        .isEqualTo(new ResponseWriter.Content("image/png", data));
  }

  private static List<String> mask(
      JsonSettings settings, boolean isPatch, String query, String body) throws Exception {
    byte[] wire =
        RequestReader.of(
                UpdateSampleRequest.getDescriptor(), "sample", List.of(), settings, isPatch)
            .read(Map.of(), query, "", json(body));
    return UpdateSampleRequest.parseFrom(wire).getUpdateMask().getPathsList();
  }

  @Test
  void update_mask_lists_the_leaves_of_the_body() throws Exception {
    String body =
        "{'oneInt32': 0, 'oneSample': {'other name': null, 'oneSample': {}, 'oneStruct': {'a': 1}},"
            + " 'byString': {'a': {}}, 'manySample': [{'oneBool': true}], 'unknown': 1,"
            + " 'edition': {'unknown': 1}, 'oneColor': 'PINK'}";
    assertThat(mask(INFERRING, true, "", body))
        .containsExactly(
            "one_int32",
            "one_sample.renamed",
            "one_sample.one_sample",
            "one_sample.one_struct",
            "by_string",
            "many_sample");
  }

  @Test
  void update_mask_is_inferred_only_on_request_for_a_patch_without_one() throws Exception {
    String body = "{'oneInt32': 1}";
    assertThat(mask(INFERRING, true, "updateMask=oneBool", body)).containsExactly("one_bool");
    assertThat(mask(INFERRING, false, "", body)).isEmpty();
    assertThat(mask(Oracle.SETTINGS, true, "", body)).isEmpty();
    assertThat(mask(INFERRING, true, "", "")).isEmpty();
    assertThatThrownBy(() -> mask(INFERRING, true, "", "{'oneColor': 1.5}"))
        .hasMessageStartingWith("sample.oneColor: ");
  }

  @Test
  void inferred_update_mask_is_bounded() {
    String level = "{'oneInt32':1,'oneBool':true,'oneSample':";
    assertThatThrownBy(() -> mask(INFERRING, true, "", level.repeat(99) + "{}" + "}".repeat(99)))
        .hasMessageStartingWith("update_mask: is missing");
  }

  /** With the body itself, 4 MiB, this stays within the default limit of a 256 MiB heap. */
  @Test
  void struct_of_4_mib_is_charged_its_wire_size_and_one_copy_of_the_body() {
    int zeros = (2 << 20) - 8;
    ByteString body = json("{'a':[" + "0,".repeat(zeros - 1) + "0]}");
    AtomicLong charged = new AtomicLong();
    byte[] wire =
        RequestReader.of(Struct.getDescriptor(), "*", List.of(), Oracle.SETTINGS)
            .read(Map.of(), "", "", body, charged::addAndGet);
    assertThat(wire.length).isBetween(11 * zeros, 11 * zeros + 32);
    assertThat(charged.get()).isBetween((long) wire.length + body.size(), (26L << 20) + 1024);
  }

  @Test
  void denied_memory_reservation_aborts_the_conversion() {
    RequestReader reader =
        RequestReader.of(Struct.getDescriptor(), "*", List.of(), Oracle.SETTINGS);
    ByteString body = json("{'a':[" + "0,".repeat(100_000) + "0]}");
    IllegalStateException full = new IllegalStateException("full");
    AtomicLong charged = new AtomicLong();
    assertThatThrownBy(() ->
            reader.read(
                Map.of(),
                "",
                "",
                body,
                bytes -> {
                  if (charged.addAndGet(bytes) > 1 << 20) {
                    throw full;
                  }
                }))
        .isSameAs(full);
  }

  /** The sizes give lengths of one to four bytes, in messages of one and of two passes. */
  @ParameterizedTest
  @CsvSource({"100", "16370", "262000", "262130", "2097140"})
  void nested_lengths_are_canonical_at_any_size(int size) throws Exception {
    Sample message = Sample.newBuilder().setOneString("x".repeat(size)).build();
    for (int depth = 0; depth < 20; depth++) {
      message =
          Sample.newBuilder()
              .setOneSample(message)
              .addManyInt32(-depth)
              .addManySample(
                  Sample.newBuilder().setOneBytes(ByteString.copyFrom(new byte[120 + depth])))
              .build();
    }
    assertThat(oracle.read(ByteString.copyFromUtf8(oracle.printer.print(message))))
        .isEqualTo(message.toByteArray());
  }

  @Test
  void duplicate_key_is_found_among_many() {
    String keys =
        IntStream.range(0, 200_000).mapToObj(i -> "'" + i + "':0,").collect(Collectors.joining());
    assertThat(oracle.read(json("{'oneStruct':{" + keys + "'x':0}}"))).isNotEmpty();
    assertThatThrownBy(() -> oracle.read(json("{'oneStruct':{" + keys + "'77':0}}")))
        .hasMessageStartingWith("oneStruct.77: is given more than once");
  }

  @Test
  void nesting_is_limited_to_100_levels() throws Exception {
    String deepest = "{'oneValue':" + "[".repeat(99) + "]".repeat(99) + "}";
    byte[] wire = oracle.read(json(deepest));
    CodedInputStream in = CodedInputStream.newInstance(wire);
    in.setRecursionLimit(200);
    assertThat(Sample.parseFrom(in).hasOneValue()).isTrue();
    assertThat(oracle.write(ByteString.copyFrom(wire))).isEqualTo(deepest.replace('\'', '"'));
    for (String field : List.of("oneValue", "unknown")) {
      assertThatThrownBy(() -> new Oracle(1).read(json("{'" + field + "':" + "[".repeat(100_000))))
          .hasMessageEndingWith("(expected: at most 100 levels of nesting)");
    }
  }

  @Test
  void long_numbers_are_converted_exactly() throws Exception {
    String zeros = "0".repeat(500_000);
    String text =
        "{'oneInt32':1%se-500000,'oneDouble':0.%s25e500001,'oneInt64':0e99999999999999999999}"
            .formatted(zeros, zeros);
    assertThat(Sample.parseFrom(oracle.read(json(text))))
        .isEqualTo(Sample.newBuilder().setOneInt32(1).setOneDouble(2.5).build());
  }

  private static ByteString nestedAny(int depth, int bytes) {
    return json(
        "{'oneAny':".repeat(depth)
            + "{'oneString':'"
            + "x".repeat(bytes)
            + "'"
            + ",'@type':'x/types.Sample'}".repeat(depth)
            + "}");
  }

  @Test
  void lookahead_for_the_type_url_of_an_any_is_bounded() {
    assertThat(oracle.read(nestedAny(99, 5_000))).hasSizeGreaterThan(5_000);
    assertThat(oracle.read(nestedAny(8, 500_000))).hasSizeGreaterThan(500_000);
    assertThatThrownBy(() -> oracle.read(nestedAny(99, 500_000)))
        .hasMessageEndingWith("; make it the first member of its object");
  }
}
