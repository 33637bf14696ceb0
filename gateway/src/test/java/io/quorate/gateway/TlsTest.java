package io.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.quorate.gateway.shop.GetItemRequest;
import io.quorate.gateway.shop.ShopGrpc;
import io.quorate.gateway.shop.ShopProto;
import io.quorate.testkit.tls.Certificates;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** TLS termination for HTTP/1.1 and HTTP/2, and authentication by client certificate. */
@Timeout(300)
@Tag("integration")
class TlsTest {

  @Test
  void both_versions_of_http_are_encrypted(@TempDir Path files) throws Exception {
    Certificates.make(files, "gateway", "dns:localhost", "ip:127.0.0.1");
    Path certificate = files.resolve("gateway.crt");
    try (Shop shop = new Shop();
        Gateway gateway =
            Gateway.builder()
                .service(
                    ShopProto.getDescriptor().findServiceByName("Shop"), shop.channelToService())
                .tls(certificate, files.resolve("gateway.key"))
                .start();
        HttpClient client =
            HttpClient.newBuilder().sslContext(TlsClients.trusting(certificate)).build()) {
      int port = gateway.address().getPort();
      URI uri = URI.create("https://127.0.0.1:" + port + "/v1/items/tea");
      for (HttpClient.Version version : HttpClient.Version.values()) {
        HttpResponse<String> response =
            client.send(
                HttpRequest.newBuilder(uri).version(version).build(), BodyHandlers.ofString());
        assertThat(response.version()).isEqualTo(version);
        assertThat(response.body()).contains("items/tea");
      }

      ManagedChannel channel =
          Grpc.newChannelBuilderForAddress(
                  "127.0.0.1",
                  port,
                  TlsChannelCredentials.newBuilder().trustManager(certificate.toFile()).build())
              .build();
      GetItemRequest item = GetItemRequest.newBuilder().setName("a").build();
      assertThat(ShopGrpc.newBlockingStub(channel).getItem(item).getLeft()).isEqualTo(3);
      channel.shutdownNow();
    }
  }

  @Test
  void client_certificate_identifies_the_caller(@TempDir Path files) throws Exception {
    Certificates.make(files, "gateway", "dns:localhost", "ip:127.0.0.1");
    Certificates.make(files, "press", "dns:press.example", "uri:spiffe://example/press");
    Path file = files.resolve("gateway.yaml");
    try (Shop shop = new Shop()) {
      Files.writeString(
          file,
          """
          listen: 127.0.0.1:0
          tls: {certificates: gateway.crt, key: gateway.key, clients: press.crt}
          services: {name: shop.Shop, to: 'dns:///127.0.0.1:%d'}
          """
              .formatted(shop.servicePort()));
      try (Gateway gateway = Shop.start(file)) {
        ManagedChannel channel =
            Grpc.newChannelBuilderForAddress(
                    "127.0.0.1",
                    gateway.address().getPort(),
                    TlsChannelCredentials.newBuilder()
                        .trustManager(files.resolve("gateway.crt").toFile())
                        .keyManager(
                            files.resolve("press.crt").toFile(),
                            files.resolve("press.key").toFile())
                        .build())
                .build();
        AtomicReference<Metadata> headers = new AtomicReference<>();
        ShopGrpc.newBlockingStub(channel)
            .withInterceptors(
                MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>()))
            .getItem(GetItemRequest.getDefaultInstance());
        assertThat(
                headers
                    .get()
                    .get(Metadata.Key.of("seen-quorate-caller", Metadata.ASCII_STRING_MARSHALLER)))
            .isEqualTo("certificate:spiffe://example/press");
        channel.shutdownNow();
      }
    }
  }
}
