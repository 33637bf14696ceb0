package io.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.api.HttpBody;
import com.google.protobuf.Any;
import com.google.rpc.Code;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.quorate.gateway.archive.ArchiveGrpc;
import io.quorate.gateway.archive.ArchiveProto;
import io.quorate.gateway.archive.Folder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Transcoding of nested messages, {@code Any} fields and raw {@code HttpBody} streams. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ComplexMessageTest {
  private final HttpClient client = HttpClient.newHttpClient();
  private Server server;
  private ManagedChannel channel;
  private Gateway gateway;

  /** Echoes each request, except for special names and content types that trigger an error. */
  private static final class Archive extends ArchiveGrpc.ArchiveImplBase {
    @Override
    public void store(Folder folder, StreamObserver<Folder> response) {
      StatusRuntimeException full =
          StatusProto.toStatusRuntimeException(
              com.google.rpc.Status.newBuilder()
                  .setCode(Code.ABORTED_VALUE)
                  .addDetails(Any.pack(folder))
                  .build());
      switch (folder.getName()) {
        case "full" -> response.onError(full);
        case "forwarded" -> response.onError(Status.NOT_FOUND.asException(full.getTrailers()));
        default -> {
          response.onNext(folder);
          response.onCompleted();
        }
      }
    }

    @Override
    public StreamObserver<HttpBody> copy(StreamObserver<HttpBody> response) {
      List<HttpBody> parts = new ArrayList<>();
      return new StreamObserver<>() {
        @Override
        public void onNext(HttpBody part) {
          parts.add(part);
        }

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {
          parts.forEach(response::onNext);
          if (parts.getFirst().getContentType().equals("x/broken")) {
            response.onError(Status.DATA_LOSS.asException());
          } else {
            response.onCompleted();
          }
        }
      };
    }
  }

  @BeforeAll
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new Archive())
            .build()
            .start();
    channel = Shop.channel(server.getPort());
    gateway =
        Gateway.builder()
            .service(ArchiveProto.getDescriptor().findServiceByName("Archive"), channel)
            .docs("/docs")
            .start();
  }

  @AfterAll
  void stop() {
    client.shutdownNow();
    gateway.close();
    channel.shutdownNow();
    server.shutdownNow();
  }

  private HttpResponse<String> get(String path) throws Exception {
    return client.send(Shop.request(gateway, path).build(), BodyHandlers.ofString());
  }

  private HttpResponse<String> post(String path, String type, String body) throws Exception {
    return client.send(
        Shop.request(gateway, path)
            .header("content-type", type)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }

  private HttpResponse<String> store(String json) throws Exception {
    return post("/folders", "application/json", json.replace('\'', '"'));
  }

  @Test
  void any_holds_the_types_of_the_service() throws Exception {
    String json = "{\"extra\":{\"@type\":\"type.googleapis.com/archive.Folder\",\"name\":\"a\"}}";
    assertThat(store(json).body()).isEqualTo(json);
    assertThat(store("{'name': 'full'}").body()).contains("/archive.Folder\",\"name\":\"full\"");
  }

  @Test
  void error_details_with_a_mismatched_status_code_are_omitted() throws Exception {
    assertThat(store("{'name': 'forwarded'}").body()).isEqualTo("{\"code\":5}");
  }

  @Test
  void invalid_field_in_a_list_is_reported_with_its_index() throws Exception {
    assertThat(store("{'parent': {'children': [{}, {'name': 'a', 'bytes': -1}]}}").body())
        .contains("\"field\":\"parent.children[1].bytes\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"bytes", "share", "files", "age"})
  void huge_number_is_rejected_with_a_short_error(String field) throws Exception {
    for (String number :
        List.of("1e536870000", "'1e536870000'", "'" + "9".repeat(4_000_000) + "'")) {
      HttpResponse<String> refused = store("{'" + field + "': " + number + "}");
      assertThat(refused.statusCode()).isEqualTo(400);
      assertThat(refused.body()).hasSizeLessThan(2_000).contains("\"field\":\"" + field);
    }
  }

  @Test
  void query_nests_no_deeper_than_a_body() throws Exception {
    assertThat(get("/folders?" + "parent.".repeat(50) + "name=a").statusCode()).isEqualTo(200);
    assertThat(get("/folders?" + "parent.".repeat(2_000) + "name=a").statusCode()).isEqualTo(400);
  }

  @Test
  void streamed_file_is_forwarded_unchanged() throws Exception {
    String file = "a,b\n".repeat(1_500_000);
    HttpResponse<String> copy = post("/files", "text/csv", file);
    assertThat(copy.headers().firstValue("content-type")).hasValue("text/csv");
    assertThat(copy.body().equals(file)).isTrue();
  }

  @Test
  void failed_file_stream_aborts_the_response() {
    assertThatThrownBy(() -> post("/files", "x/broken", "half")).isInstanceOf(IOException.class);
  }

  @Test
  void openapi_document_has_unique_operations_and_raw_body_types() throws Exception {
    JsonNode paths = JsonMapper.shared().readTree(get("/docs/openapi.json").body()).get("paths");
    assertThat(paths.findValues("operationId")).hasSize(3).doesNotHaveDuplicates();
    assertThat(paths.get("/folders").propertyNames()).containsExactly("post", "get");
    assertThat(paths.at("/~1files/post/requestBody/content").propertyNames())
        .containsExactly("*/*");
  }
}
