package io.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.grpc.ManagedChannel;
import io.quorate.gateway.shop.GetItemRequest;
import io.quorate.gateway.shop.ShopGrpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** gRPC services and HTTP routes behind one gateway. */
@Timeout(300)
class HttpRoutePrecedenceTest {
  @Test
  void services_come_first_and_http_routes_get_the_rest(@TempDir Path files) throws Exception {
    HttpServer web =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    web.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(202, -1);
          exchange.close();
        });
    web.start();
    try (Shop shop = new Shop();
        Gateway gateway =
            Shop.start(
                Files.writeString(
                    files.resolve("gateway.yaml"),
                    """
                    listen: 127.0.0.1:0
                    services: [{name: shop.Shop, to: "127.0.0.1:%d"}]
                    routes: [{name: web, to: "http://127.0.0.1:%d"}]
                    """
                        .formatted(shop.servicePort(), web.getAddress().getPort())))) {
      assertThat(shop.send(Shop.request(gateway, "/v1/items/tea")).body()).contains("items/tea");
      assertThat(shop.send(Shop.request(gateway, "/index.html")).statusCode()).isEqualTo(202);
      assertThat(shop.send(Shop.request(gateway, "/latin/%E9")).statusCode()).isEqualTo(202);
      assertThat(
              shop.send(
                      Shop.request(gateway, "/v1/items/tea")
                          .method("PROPFIND", BodyPublishers.noBody()))
                  .statusCode())
          .isEqualTo(202);

      ManagedChannel channel = Shop.channel(gateway.address().getPort());
      GetItemRequest item = GetItemRequest.newBuilder().setName("a").build();
      assertThat(ShopGrpc.newBlockingStub(channel).getItem(item).getName()).isEqualTo("a");
      channel.shutdownNow();
    } finally {
      web.stop(0);
    }
  }
}
