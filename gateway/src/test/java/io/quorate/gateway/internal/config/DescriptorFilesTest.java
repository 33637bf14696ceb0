package io.quorate.gateway.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.TextFormat;
import io.quorate.gateway.internal.json.JsonSettings;
import io.quorate.gateway.internal.json.RequestReader;
import io.quorate.gateway.internal.json.ResponseWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The types that a descriptor set provides for {@code Any}. */
class DescriptorFilesTest {
  private static final String SET =
      """
      file {
        name: "post.proto" package: "post" syntax: "proto3" dependency: "google/protobuf/any.proto"
        service { name: "Post" method {
          name: "Send" input_type: ".google.protobuf.Any" output_type: ".google.protobuf.Any" } }
      }
      file { name: "incomplete.proto" dependency: "absent.proto" }
      file { name: "cycle.proto" dependency: "cycle.proto" }
      file {
        name: "parcels.proto" package: "post" syntax: "proto3"
        message_type { name: "Parcel"
          nested_type { name: "Label" field { name: "to" number: 1 type: TYPE_STRING } } }
      }
      """;

  private static DescriptorFiles.Service service() throws Exception {
    return DescriptorFiles.ofSet(
            TextFormat.parse(SET, FileDescriptorSet.class).toByteArray(), new DescriptorCache())
        .service("post.Post");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'@type':'x/post.Parcel.Label','to':'Ann'}",
        "{'@type':'x/google.protobuf.Struct','value':{'a':true}}",
        "{'@type':'x/google.protobuf.Duration','value':'1s'}",
        "{'@type':'x/google.protobuf.Type','name':'a'}",
        "{'@type':'x/google.rpc.Status','code':3}"
      })
  void any_holds_types_that_the_service_does_not_import(String text) throws Exception {
    DescriptorFiles.Service service = service();
    JsonSettings settings = JsonSettings.ofFiles(service.files());
    var any = service.descriptor().getMethods().getFirst().getInputType();
    ByteString json = ByteString.copyFromUtf8(text.replace('\'', '"'));
    byte[] wire = RequestReader.of(any, "*", List.of(), settings).read(Map.of(), "", "", json);
    assertThat(new ResponseWriter(any, "", settings).write(wire).data()).isEqualTo(json);
  }

  @Test
  void unusable_file_that_the_service_does_not_need_is_skipped() throws Exception {
    assertThat(service().skipped())
        .satisfiesExactly(
            why -> assertThat(why).startsWith("incomplete.proto: the set lacks absent.proto"),
            why -> assertThat(why).startsWith("cycle.proto: "));
  }
}
