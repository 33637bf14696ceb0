package io.quorate.gateway.internal.json;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.quorate.gateway.internal.vectors.Vectors;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Checks query and body parsing against the test vectors of other transcoders. */
@Tag("integration")
class RequestVectorsTest {
  private static final JsonSettings SETTINGS = JsonSettings.defaults();

  @Test
  void queries_produce_the_expected_messages() throws Exception {
    Map<String, Descriptor> messages = Vectors.messages();
    List<String> mismatches = new ArrayList<>();
    List<JsonNode> cases = Vectors.read("query.jsonl");
    for (JsonNode each : cases) {
      Descriptor type = requireNonNull(messages.get(each.get("message").asString()));
      Map<String, FieldPath> bound = new LinkedHashMap<>();
      each.path("bound")
          .forEach(field ->
              bound.put(field.asString(), FieldPath.find(type, field.asString()).orElseThrow()));
      check(
          each,
          mismatches,
          () -> {
            RequestReader reader = new RequestReader(type, "", bound, SETTINGS, false);
            return List.of(
                reader.read(Map.of(), each.get("query").asString(), "", ByteString.EMPTY));
          },
          type);
    }
    assertThat(mismatches).isEmpty();
    assertThat(cases).hasSizeGreaterThan(90);
  }

  @Test
  void bodies_produce_the_expected_messages() throws Exception {
    Map<String, Descriptor> messages = Vectors.messages();
    List<String> mismatches = new ArrayList<>();
    List<JsonNode> cases = Vectors.read("bodies.jsonl");
    for (JsonNode each : cases) {
      Descriptor type = requireNonNull(messages.get(each.get("message").asString()));
      Map<String, FieldPath> bound = new LinkedHashMap<>();
      Map<String, String> values = new LinkedHashMap<>();
      for (JsonNode binding : each.path("bindings")) {
        String field = binding.get("field").asString();
        bound.put(field, FieldPath.find(type, field).orElseThrow());
        values.put(field, binding.get("value").asString());
      }
      check(each, mismatches, () -> read(each, type, bound, values), type);
    }
    assertThat(mismatches).isEmpty();
    assertThat(cases).hasSizeGreaterThan(35);
  }

  private static List<byte[]> read(
      JsonNode each, Descriptor type, Map<String, FieldPath> bound, Map<String, String> values) {
    RequestReader reader =
        new RequestReader(type, each.path("body_field").asString("*"), bound, SETTINGS, false);
    ByteString body = ByteString.copyFromUtf8(each.get("body").asString());
    if (!each.get("stream").asBoolean()) {
      return List.of(reader.read(values, "", "", body));
    }
    List<byte[]> read = new ArrayList<>();
    JsonSplitter splitter =
        new JsonSplitter(
            JsonSplitter.Form.ARRAY, 1_000, value -> read.add(reader.read(values, "", "", value)));
    splitter.add(body);
    splitter.end();
    return read;
  }

  private static void check(
      JsonNode each, List<String> mismatches, Callable<List<byte[]>> read, Descriptor type)
      throws Exception {
    List<Message> expected = new ArrayList<>();
    JsonNode stated = each.get("expected");
    if (stated.isArray()) {
      for (JsonNode message : stated) {
        expected.add(message(type, message));
      }
    } else if (!stated.isNull()) {
      expected.add(message(type, stated));
    }
    try {
      List<Message> found = new ArrayList<>();
      for (byte[] wire : read.call()) {
        found.add(DynamicMessage.parseFrom(type, wire));
      }
      if (each.get("error").asBoolean() || !found.equals(expected)) {
        mismatches.add(each + " is " + found);
      }
    } catch (InvalidRequestException e) {
      if (!each.get("error").asBoolean()) {
        mismatches.add(each + " fails: " + e.getMessage());
      }
    }
  }

  private static Message message(Descriptor type, JsonNode json)
      throws InvalidProtocolBufferException {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    JsonFormat.parser().merge(json.toString(), message);
    return message.build();
  }
}
