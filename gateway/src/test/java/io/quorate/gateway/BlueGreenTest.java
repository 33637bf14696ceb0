package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.grpc.stub.ServerCalls;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.ShopGrpc;
import io.quorate.gateway.shop.ShopProto;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The chapter's steps for a release whose new version, green, adds the field {@code note}. */
@Timeout(300)
class BlueGreenTest {
  private final HttpClient client = HttpClient.newHttpClient();
  private Server blue;
  private Server green;
  private Path file;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    file = directory.resolve("gateway.yaml");
    blue = serve(withoutNote(), Item.newBuilder().setName("blue").build());
    green =
        serve(ShopProto.getDescriptor(), Item.newBuilder().setName("green").setNote("new").build());
  }

  @AfterEach
  void stop() {
    client.shutdownNow();
    blue.shutdownNow();
    green.shutdownNow();
  }

  private static FileDescriptor withoutNote() throws DescriptorValidationException {
    FileDescriptorProto.Builder shop = ShopProto.getDescriptor().toProto().toBuilder();
    shop.getMessageTypeBuilder(Item.getDescriptor().getIndex())
        .removeField(Item.getDescriptor().findFieldByName("note").getIndex());
    return FileDescriptor.buildFrom(
        shop.build(), ShopProto.getDescriptor().getDependencies().toArray(FileDescriptor[]::new));
  }

  /** Starts a server that returns the item, and offers the descriptor by reflection. */
  private static Server serve(FileDescriptor descriptor, Item item) throws IOException {
    ServiceDescriptor shop =
        ServiceDescriptor.newBuilder(ShopGrpc.SERVICE_NAME)
            .setSchemaDescriptor((ProtoFileDescriptorSupplier) () -> descriptor)
            .addMethod(ShopGrpc.getGetItemMethod())
            .build();
    return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
        .addService(
            ServerServiceDefinition.builder(shop)
                .addMethod(
                    ShopGrpc.getGetItemMethod(),
                    ServerCalls.asyncUnaryCall((request, response) -> {
                      response.onNext(item);
                      response.onCompleted();
                    }))
                .build())
        .addService(ProtoReflectionServiceV1.newInstance())
        .build()
        .start();
  }

  private Path write(String route) throws IOException {
    return Files.writeString(
        file,
        "listen: 127.0.0.1:0\nservices: [{name: shop.Shop, %s}]"
            .formatted(
                route
                    .replace("BLUE", "'127.0.0.1:" + blue.getPort() + "'")
                    .replace("GREEN", "'127.0.0.1:" + green.getPort() + "'")));
  }

  private String item(Gateway gateway) throws IOException, InterruptedException {
    HttpResponse<String> response =
        client.send(Shop.request(gateway, "/v1/items/tea").build(), BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  /** Reloads the file with green as the target, stops blue, and restarts the gateway. */
  private void finishRelease(Gateway gateway) throws Exception {
    gateway.reload(write("to: GREEN"));
    await().until(() -> item(gateway).contains("\"note\":\"new\""));

    blue.shutdownNow().awaitTermination();
    assertThat(item(gateway)).contains("green", "\"note\":\"new\"");
    try (Gateway restarted = Shop.start(file)) {
      assertThat(item(restarted)).contains("green", "\"note\":\"new\"");
    }
  }

  @Test
  void changing_the_target_switches_versions_and_survives_a_restart_without_the_old_one()
      throws Exception {
    try (Gateway gateway = Shop.start(write("to: BLUE"))) {
      assertThat(item(gateway)).contains("blue");
      gateway.reload(write("to: GREEN"));
      assertThat(item(gateway)).contains("green");
      gateway.reload(write("to: BLUE"));
      assertThat(item(gateway)).contains("blue");

      finishRelease(gateway);
    }
  }

  @Test
  void new_field_of_a_canary_is_omitted_until_the_canary_becomes_the_target() throws Exception {
    try (Gateway gateway = Shop.start(write("to: BLUE, canary: {to: GREEN, percent: 100}"))) {
      assertThat(item(gateway)).contains("green").doesNotContain("note");

      finishRelease(gateway);
    }
  }

  @Test
  void descriptor_file_supplies_the_new_field_of_a_canary() throws Exception {
    Files.write(
        file.resolveSibling("green.pb"),
        FileDescriptorSet.newBuilder()
            .addFile(ShopProto.getDescriptor().toProto())
            .build()
            .toByteArray());
    try (Gateway gateway =
        Shop.start(write("to: BLUE, canary: {to: GREEN, percent: 100}, descriptors: green.pb"))) {
      assertThat(item(gateway)).contains("green", "\"note\":\"new\"");
    }
  }
}
