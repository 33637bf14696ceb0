package io.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.TextFormat;
import io.quorate.gateway.archive.ArchiveProto;
import io.quorate.gateway.shop.ShopProto;
import io.quorate.harness.Installed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The OpenAPI document of services with overlapping paths, comments and access rules. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OpenApiTest {
  private static final String LIBRARY =
      """
      file {
        name: "library.proto" package: "lib" syntax: "proto3"
        dependency: ["google/protobuf/struct.proto", "google/protobuf/timestamp.proto"]
        message_type {
          name: "Book"
          field { name: "id" number: 1 type: TYPE_INT32 }
          field { name: "kind" number: 2 type_name: ".lib.Book.Kind" }
          field { name: "due_time" number: 3 type_name: ".google.protobuf.Timestamp" }
          field { name: "nothing" number: 4 type_name: ".google.protobuf.NullValue" }
          field { name: "extra" number: 5 type_name: ".google.protobuf.Value" }
          field { name: "name" number: 6 type: TYPE_STRING }
          field { name: "name_2" number: 7 type: TYPE_STRING }
          enum_type { name: "Kind" value { name: "NOVEL" number: 0 } }
        }
        message_type { name: "Update" field { name: "book" number: 1 type_name: ".lib.Book" } }
        service {
          name: "Library"
          method { name: "Get" input_type: "Book" output_type: "Book" }
          method { name: "Change" input_type: "Update" output_type: "Book" }
          method {
            name: "Find" input_type: "Book" output_type: "Book" options { deprecated: true }
          }
        }
        source_code_info {
          location { path: [6, 0] leading_comments: " Lends books.\\n" }
          location { path: [6, 0, 2, 0] leading_comments: " Returns a\\n book. Or fails.\\n" }
          location { path: [4, 0] leading_comments: " A <b>book</b>.\\n" }
          location { path: [4, 0, 2, 0] trailing_comments: " Unique.\\n" }
          location { path: [4, 0, 2, 1] leading_comments: " Its shelf.\\n" }
          location { path: [4, 0, 4, 0] leading_comments: " A genre.\\n" }
        }
      }
      """;

  @SuppressWarnings("InlineFormatString") // Too long to inline.
  private static final String FILE =
      """
      listen: 127.0.0.1:0
      docs: /docs
      callers:
        tokens: {issuer: a, audience: b, keys: keys.json}
        keys: {name: press, sha256: %s}
      services:
        - {name: shop.Shop, to: '127.0.0.1:%2$d', descriptors: all.pb, public: true}
        - {name: archive.Archive, to: '127.0.0.1:%2$d', descriptors: all.pb}
        - name: lib.Library
          to: 127.0.0.1:%2$d
          descriptors: all.pb
          scopes: [read]
          limit: 5/s
          http:
            - {method: Find, get: '/books/{name}'}
            - {method: Get, get: '/books/{id}'}
            - {method: Find, get: '/books/{name=**}'}
            - {method: Change, patch: '/books/{book.id}', body: book}
            - {method: Get, post: /books, body: '*', response_body: kind}
            - {method: Find, custom: {kind: '*', path: /books}}
            - {method: Find, get: '/shelves/{name=*/books/*}/*/{name_2}:find'}
      """;

  private Shop shop;
  private String text;
  private JsonNode api;

  @BeforeAll
  void describe(@TempDir Path folder) throws Exception {
    shop = new Shop();
    FileDescriptorSet all =
        TextFormat.parse(LIBRARY, FileDescriptorSet.class).toBuilder()
            .addFile(ShopProto.getDescriptor().toProto())
            .addFile(ArchiveProto.getDescriptor().toProto())
            .build();
    Files.write(folder.resolve("all.pb"), all.toByteArray());
    Files.writeString(folder.resolve("keys.json"), "{\"keys\":[]}");
    String yaml = FILE.formatted("0".repeat(64), shop.servicePort());
    try (Gateway gateway = Shop.start(Files.writeString(folder.resolve("gateway.yaml"), yaml))) {
      text = shop.send(Shop.request(gateway, "/docs/openapi.json")).body();
    }
    api = JsonMapper.shared().readTree(text);
  }

  @AfterAll
  void stop() {
    shop.close();
  }

  private JsonNode operation(String verb, String path) {
    return api.path("paths").path(path).path(verb);
  }

  @Test
  void paths_that_differ_only_in_parameter_names_are_merged() {
    assertThat(
            api.get("paths").propertyNames().stream().map(each -> each.replaceAll("\\{.*?}", "")))
        .doesNotHaveDuplicates();
    JsonNode id = operation("patch", "/books/{id}").at("/parameters/0");
    assertThat(id.get("name").asString()).isEqualTo("id");
    assertThat(id.get("description").asString()).isEqualTo("The field `book.id`.\n\nUnique.");
    assertThat(id.at("/schema/type").asString()).isEqualTo("integer");
  }

  @Test
  void operation_is_the_one_that_the_router_prefers() {
    assertThat(operation("get", "/books/{id}").get("operationId").asString())
        .isEqualTo("lib.Library.Get");
    assertThat(operation("post", "/books").get("operationId").asString())
        .isEqualTo("lib.Library.Get.2");
    assertThat(api.get("paths").findValues("operationId")).doesNotHaveDuplicates();
  }

  @Test
  void each_wildcard_is_a_parameter_with_its_own_name() {
    JsonNode find =
        operation("get", "/shelves/{name_2}/books/{name_4}/{segment_5}/{name_2_6}:find");
    assertThat(find.get("parameters").valueStream().map(each -> each.get("name").asString()))
        .containsExactly(
            "name_2",
            "name_4",
            "segment_5",
            "name_2_6",
            "id",
            "kind",
            "due_time",
            "nothing",
            "extra");
    assertThat(find.get("deprecated").asBoolean()).isTrue();
  }

  @Test
  void comments_become_descriptions() {
    JsonNode get = operation("get", "/books/{id}");
    assertThat(get.get("summary").asString()).isEqualTo("Returns a book.");
    assertThat(get.get("description").asString()).isEqualTo("Returns a\nbook. Or fails.");
    assertThat(operation("patch", "/books/{id}").get("summary").asString()).isEqualTo("Change");
    assertThat(api.get("tags").findValuesAsString("description")).contains("Lends books.");
    JsonNode schemas = api.at("/components/schemas");
    assertThat(schemas.at("/lib.Book/description").asString()).isEqualTo("A <b>book</b>.");
    assertThat(schemas.at("/lib.Book/properties/kind/description").asString())
        .isEqualTo("Its shelf.");
    assertThat(schemas.at("/lib.Book.Kind/description").asString()).isEqualTo("A genre.");
  }

  @Test
  void security_and_errors_follow_the_access_rules() {
    assertThat(api.at("/components/securitySchemes").propertyNames())
        .containsExactly("token", "apiKey");
    JsonNode guarded = operation("get", "/books/{id}");
    assertThat(guarded.get("security").toString())
        .isEqualTo("[{\"token\":[\"read\"]},{\"apiKey\":[\"read\"]}]");
    assertThat(guarded.get("responses").propertyNames())
        .containsExactly("200", "400", "401", "403", "429", "default");
    JsonNode open = operation("post", "/v1/items");
    assertThat(open.get("security").toString()).isEqualTo("[]");
    assertThat(open.get("responses").propertyNames()).containsExactly("200", "400", "default");
  }

  @Tag("integration")
  @Test
  void redocly_finds_no_error_by_its_recommended_rules(@TempDir Path folder) throws Exception {
    Path linter = Path.of("src/test/browser/node_modules/@redocly/cli/bin/cli.js").toAbsolutePath();
    assertThat(linter).as("installed by npm ci in src/test/browser").exists();
    Path document = Files.writeString(folder.resolve("openapi.json"), text);
    var result =
        Installed.command("node", linter, List.of("lint", "--extends=recommended"), document)
            .environment(
                Map.of("REDOCLY_TELEMETRY", "off", "REDOCLY_SUPPRESS_UPDATE_NOTICE", "true"))
            .in(folder)
            .run();
    assertThat(result.exitCode()).as(result.output()).isZero();
    assertThat(result.output()).contains("Your API description is valid");
  }
}
