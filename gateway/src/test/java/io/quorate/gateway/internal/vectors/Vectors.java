package io.quorate.gateway.internal.vectors;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Loads test vectors that were extracted from the test suites of other transcoders. */
public final class Vectors {
  /** This gateway's behaviour for each option on which transcoders differ. */
  private static final Map<String, Object> GATEWAY_OPTIONS =
      Map.ofEntries(
          Map.entry("literal_after_double_star", false),
          Map.entry("star_after_double_star", false),
          Map.entry("nested_variables", false),
          Map.entry("repeated_variable", false),
          Map.entry("root_template", false),
          Map.entry("verb_on_root", false),
          Map.entry("empty_verb", false),
          Map.entry("colon_in_verb", false),
          Map.entry("colon_in_literal", false),
          Map.entry("sub_delims_in_literal", true),
          Map.entry("literals_checked", true),
          Map.entry("field_names_checked", true),
          Map.entry("escapes_normalized", true),
          Map.entry("empty_segment", false),
          Map.entry("double_star_matches_zero", true),
          Map.entry("match_unregistered_verb", false),
          Map.entry("verb_split", "last-colon"),
          Map.entry("unescape", "all-except-slash"),
          Map.entry("escape_case", "kept"),
          Map.entry("encoded_slash_splits", false),
          Map.entry("trailing_slash", "ignored"),
          Map.entry("precedence", "most-specific"),
          Map.entry("duplicate_rule", "last-wins"),
          Map.entry("query_plus_is_space", true),
          Map.entry("system_params", List.of("key", "api_key")),
          Map.entry("post_form_as_get", false),
          Map.entry("method_override", false),
          Map.entry("decode_twice", false),
          Map.entry("bound_parameter", "ignored"),
          Map.entry("singular_twice", "error"),
          Map.entry("oneof_twice", "error"),
          Map.entry("unknown_parameter", "error"),
          Map.entry("map_parameters", false),
          Map.entry("json_parameters", true),
          Map.entry("go_durations", false),
          Map.entry("mask_paths", "field-names"),
          Map.entry("unpadded_base64", true),
          Map.entry("enum_null", "error"),
          Map.entry("quoted_string_value", "kept"),
          Map.entry("trailing_comma", false),
          Map.entry("unknown_field", "error"),
          Map.entry("nested_body_field", false),
          Map.entry("stream_bindings", "every-message"),
          Map.entry("more_than_8_digits", "error"),
          Map.entry("beyond_64_bit_nanos", "no-deadline"));

  private Vectors() {}

  /**
   * Returns the cases that apply to this gateway's options. Skips the test if the file is missing.
   */
  public static List<JsonNode> read(String name) throws IOException {
    return Files.readAllLines(file(name)).stream()
        .map(line -> JsonMapper.shared().readTree(line))
        .filter(each -> options(each).entrySet().stream().allMatch(Vectors::matchesGateway))
        .toList();
  }

  private static Path file(String name) {
    Path file = Path.of(System.getProperty("quorate.vectors", ""), "transcoding", name);
    assumeTrue(Files.exists(file), "needs -Dquorate.vectors=FOLDER with transcoding/" + name);
    return file;
  }

  private static Map<?, ?> options(JsonNode each) {
    return JsonMapper.shared()
        .convertValue(
            each.path("options").isObject()
                ? each.get("options")
                : JsonMapper.shared().createObjectNode(),
            Map.class);
  }

  private static boolean matchesGateway(Map.Entry<?, ?> option) {
    Object ours = GATEWAY_OPTIONS.get(option.getKey());
    if (ours == null) {
      throw new IllegalStateException(
          "option: " + option.getKey() + " (expected: a choice of ours)");
    }
    return ours.equals(option.getValue());
  }

  /** Returns the message types that the cases use. Skips the test if the vectors are missing. */
  public static Map<String, Descriptor> messages()
      throws IOException, DescriptorValidationException {
    file("protos"); // The build compiles the descriptors from these.
    Map<String, FileDescriptor> files = new HashMap<>();
    Map<String, Descriptor> messages = new HashMap<>();
    try (InputStream in = Files.newInputStream(Path.of("target", "vectors.pb"))) {
      for (FileDescriptorProto file : FileDescriptorSet.parseFrom(in).getFileList()) {
        FileDescriptor[] imports =
            file.getDependencyList().stream().map(files::get).toArray(FileDescriptor[]::new);
        FileDescriptor built = FileDescriptor.buildFrom(file, imports);
        files.put(file.getName(), built);
        built.getMessageTypes().forEach(type -> messages.put(type.getFullName(), type));
      }
    }
    return messages;
  }
}
