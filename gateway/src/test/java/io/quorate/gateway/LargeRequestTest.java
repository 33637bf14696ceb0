package io.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Empty;
import com.google.protobuf.StructProto;
import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.quorate.gateway.tool.GatewayTool;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A gateway process with 256 MiB of heap and default limits gets the largest Struct requests. */
@Timeout(600)
@Tag("long")
class LargeRequestTest {
  private static final String SERVICE =
      """
      file {
        name: "store.proto" syntax: "proto3" dependency: "google/protobuf/struct.proto"
        service { name: "Store" method {
          name: "Put" input_type: ".google.protobuf.Struct" output_type: ".google.protobuf.Struct"
        } }
      }
      """;

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** Responds with an empty message. It does not parse the request, which would take gigabytes. */
  private static Server store() throws IOException {
    MethodDescriptor.Marshaller<Empty> empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
    MethodDescriptor<Empty, Empty> put =
        MethodDescriptor.newBuilder(empty, empty)
            .setFullMethodName("Store/Put")
            .setType(MethodDescriptor.MethodType.UNARY)
            .build();
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .maxInboundMessageSize(64 << 20)
        .addService(
            ServerServiceDefinition.builder("Store")
                .addMethod(
                    put,
                    ServerCalls.asyncUnaryCall((request, response) -> {
                      response.onNext(Empty.getDefaultInstance());
                      response.onCompleted();
                    }))
                .build())
        .build()
        .start();
  }

  private static Path configure(Path files, int port) throws IOException {
    Files.write(
        files.resolve("store.pb"),
        TextFormat.parse(SERVICE, FileDescriptorSet.class).toBuilder()
            .addFile(0, StructProto.getDescriptor().toProto())
            .build()
            .toByteArray());
    return Files.writeString(
        files.resolve("gateway.yaml"),
        """
        listen: 127.0.0.1:0
        services:
          - name: Store
            to: 127.0.0.1:%d
            descriptors: store.pb
            http: [{method: Put, post: /put, body: "*"}]
        """
            .formatted(port));
  }

  private CompletableFuture<Integer> post(URI uri, String body) {
    return client
        .sendAsync(
            HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body)).build(),
            HttpResponse.BodyHandlers.ofString())
        .thenApply(HttpResponse::statusCode);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"G1 | 0", "Serial | 0", "G1 | [13.404954,52.520008]"})
  void one_large_request_is_served_and_twenty_do_not_disturb_small_calls(
      String collector, String element, @TempDir Path files) throws Exception {
    int count = ((4 << 20) - 64) / (element.length() + 1);
    String large = "{\"points\":[" + (element + ",").repeat(count) + element + "]}";
    Server store = store();
    Path log = files.resolve("log");
    try (ChildProcess gateway =
        Command.java(GatewayTool.class, "-Xmx256m", "-XX:+Use" + collector + "GC")
            .with("--config", configure(files, store.getPort()))
            .logTo(log)
            .start()) {
      String port = gateway.awaitReady("gateway: listening on").replaceAll(".*:", "");
      URI uri = URI.create("http://127.0.0.1:" + port + "/put");
      assertThat(post(uri, large).join()).isEqualTo(200);

      List<CompletableFuture<Integer>> all =
          Stream.generate(() -> post(uri, large)).limit(20).toList();
      do {
        assertThat(post(uri, "{\"a\":1}").join()).isEqualTo(200);
      } while (!all.stream().allMatch(CompletableFuture::isDone));
      assertThat(all.stream().map(CompletableFuture::join)).isSubsetOf(200, 503);
      assertThat(post(uri, large).join()).isEqualTo(200);
    } finally {
      store.shutdownNow();
      client.shutdownNow();
    }
    assertThat(log).content().doesNotContain("OutOfMemoryError");
  }
}
