package io.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ExtensionRequest;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The gateway's own health and reflection services. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BuiltinServicesTest {
  private static final String BOTH = "grpc: {health: true, reflection: true}";
  private static final ServerReflectionRequest LIST = request().setListServices("").build();

  private Shop shop;
  private Path file;
  private Gateway gateway;
  private ManagedChannel channel;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    shop = new Shop();
    file = directory.resolve("gateway.yaml");
    gateway = Shop.start(write(BOTH, "shop.Shop"));
    channel = Shop.channel(gateway.address().getPort());
  }

  @AfterAll
  void stop() {
    channel.shutdownNow();
    gateway.close();
    shop.close();
  }

  private Path write(String top, String service) throws IOException {
    return Files.writeString(
        file,
        """
        listen: 127.0.0.1:0
        %s
        services: [{name: "%s", to: "dns:///127.0.0.1:%d"}]
        """
            .formatted(top, service, shop.servicePort()));
  }

  private void reload(String top, String service) throws IOException {
    gateway.reload(write(top, service));
    Shop.awaitDescriptors(gateway);
  }

  private static ServerReflectionRequest.Builder request() {
    return ServerReflectionRequest.newBuilder();
  }

  private static HealthCheckRequest of(String service) {
    return HealthCheckRequest.newBuilder().setService(service).build();
  }

  private static ServerReflectionResponse reflect(
      Channel channel, String version, ServerReflectionRequest request) {
    return ClientCalls.blockingUnaryCall(
        channel,
        ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
            .setFullMethodName(
                "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo")
            .build(),
        CallOptions.DEFAULT,
        request);
  }

  private static List<String> list(Channel channel, String version) {
    return reflect(channel, version, LIST).getListServicesResponse().getServiceList().stream()
        .map(ServiceResponse::getName)
        .toList();
  }

  private List<String> files(ServerReflectionRequest.Builder request) throws IOException {
    List<String> names = new ArrayList<>();
    for (ByteString each :
        reflect(channel, "v1", request.build())
            .getFileDescriptorResponse()
            .getFileDescriptorProtoList()) {
      names.add(FileDescriptorProto.parseFrom(each).getName());
    }
    return names;
  }

  @ParameterizedTest
  @ValueSource(strings = {"v1", "v1alpha"})
  void reflection_lists_the_routed_services_and_its_own(String version) throws IOException {
    reload(BOTH, "shop.Shop");
    assertThat(list(channel, version))
        .containsExactly(
            "grpc.health.v1.Health",
            "grpc.reflection.v1.ServerReflection",
            "grpc.reflection.v1alpha.ServerReflection",
            "shop.Shop");
  }

  @Test
  void reflection_finds_symbols_files_and_extensions() throws IOException {
    reload(BOTH, "shop.Shop");
    assertThat(files(request().setFileContainingSymbol("shop.Shop.GetItem")))
        .startsWith("shop.proto")
        .contains("google/api/http.proto", "google/protobuf/descriptor.proto")
        .doesNotHaveDuplicates();
    assertThat(files(request().setFileByFilename("google/api/http.proto"))).hasSize(1);
    String options = "google.protobuf.MethodOptions";
    int http = 72_295_728;
    assertThat(
            reflect(channel, "v1", request().setAllExtensionNumbersOfType(options).build())
                .getAllExtensionNumbersResponse()
                .getExtensionNumberList())
        .containsExactly(http);
    var extension = ExtensionRequest.newBuilder().setContainingType(options);
    assertThat(files(request().setFileContainingExtension(extension.setExtensionNumber(http))))
        .startsWith("google/api/annotations.proto");
    ServerReflectionRequest unknown = request().setFileContainingSymbol("shop.Nothing").build();
    ServerReflectionResponse refusal = reflect(channel, "v1", unknown);
    assertThat(refusal.getErrorResponse().getErrorCode()).isEqualTo(5);
    assertThat(refusal.getOriginalRequest()).isEqualTo(unknown);
  }

  @Test
  void one_stream_answers_more_requests_than_its_window_holds() throws Exception {
    reload(BOTH, "shop.Shop");
    var call =
        ClientCalls.blockingBidiStreamingCall(
            channel, ServerReflectionGrpc.getServerReflectionInfoMethod(), CallOptions.DEFAULT);
    for (int i = 0; i < 100; i++) {
      ServerReflectionRequest request = LIST.toBuilder().setHost(i + "x".repeat(4_000)).build();
      call.write(request);
      assertThat(call.read()).returns(request, ServerReflectionResponse::getOriginalRequest);
    }
    call.halfClose();
    assertThat(call.read()).isNull();
  }

  @Test
  void reflection_requires_authentication_and_health_does_not() throws Exception {
    byte[] hash =
        MessageDigest.getInstance("SHA-256").digest("open".getBytes(StandardCharsets.UTF_8));
    String callers =
        "\ncallers: {keys: [{name: ops, sha256: \"%s\"}]}"
            .formatted(HexFormat.of().formatHex(hash));
    reload(BOTH + callers, "shop.Shop");
    assertThat(HealthGrpc.newBlockingStub(channel).check(of("")).getStatus())
        .isEqualTo(ServingStatus.SERVING);
    assertThatThrownBy(() -> list(channel, "v1")).hasMessageStartingWith("UNAUTHENTICATED");
    assertThatThrownBy(() -> list(channel, "v1alpha")).hasMessageStartingWith("UNAUTHENTICATED");
    Metadata key = new Metadata();
    key.put(Metadata.Key.of("x-api-key", Metadata.ASCII_STRING_MARSHALLER), "open");
    Channel known =
        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(key));
    assertThat(list(known, "v1")).contains("shop.Shop");
  }

  @Test
  void catch_all_route_forwards_health_and_reflection_when_they_are_disabled() throws IOException {
    reload("", "*");
    assertThat(list(channel, "v1"))
        .containsExactlyInAnyOrder("shop.Shop", "grpc.reflection.v1.ServerReflection");
    assertThatThrownBy(() -> HealthGrpc.newBlockingStub(channel).check(of("")))
        .hasMessageContaining("Method not found");
  }

  @Test
  void watch_follows_reloads_and_ends_with_not_serving_at_shutdown() throws IOException {
    Gateway own = Shop.start(write(BOTH, "*"));
    ManagedChannel client = Shop.channel(own.address().getPort());
    try (own) {
      HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(client);
      assertThatThrownBy(() -> health.check(of("shop.Shop"))).hasMessageStartingWith("NOT_FOUND");
      Iterator<HealthCheckResponse> watch = health.watch(of("shop.Shop"));
      assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVICE_UNKNOWN);
      own.reload(write(BOTH, "shop.Shop"));
      assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVING);
      own.reload(file);
      own.close();
      assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
      assertThat(watch.hasNext()).isFalse();
    } finally {
      client.shutdownNow();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          grpc: {health: true}      | services has a route for grpc.health.v1.Health
          grpc: {reflection: maybe} | true or false
          gzip: 9                   | true or false
          request_id: true          | such as x-request-id
          request_id: Authorization | such as x-request-id
          request_id: quorate-id    | request_id
          """)
  void invalid_setting_is_rejected(String top, String message) {
    assertThatThrownBy(() -> Gateway.routes(write(top, "grpc.health.v1.Health")))
        .isInstanceOf(GatewayConfigException.class)
        .hasMessageContaining(message);
  }
}
