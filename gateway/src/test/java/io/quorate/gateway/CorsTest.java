package io.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.shop.ShopProto;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** CORS preflight and response headers for an embedded gateway. */
@Timeout(300)
class CorsTest {

  @Test
  void only_named_origins_may_call() throws Exception {
    try (Shop shop = new Shop();
        Gateway gateway =
            Gateway.builder()
                .service(
                    ShopProto.getDescriptor().findServiceByName("Shop"), shop.channelToService())
                .origins("https://shop.example")
                .start();
        HttpClient client = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://127.0.0.1:" + gateway.address().getPort() + "/v1/items/tea");
      HttpRequest.Builder preflight =
          HttpRequest.newBuilder(uri)
              .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
              .header("origin", "https://shop.example")
              .header("access-control-request-method", "GET")
              .header("access-control-request-headers", "x-grpc-web");
      HttpResponse<String> allowed = client.send(preflight.build(), BodyHandlers.ofString());
      assertThat(allowed.statusCode()).isEqualTo(204);
      HttpHeaders headers = allowed.headers();
      assertThat(headers.firstValue("access-control-allow-headers")).contains("x-grpc-web");

      for (String origin : new String[] {"https://shop.example", "https://other.example"}) {
        HttpRequest request = HttpRequest.newBuilder(uri).header("origin", origin).build();
        HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
        assertThat(response.headers().firstValue("access-control-allow-origin").orElse("none"))
            .isEqualTo(origin.contains("shop") ? origin : "none");
      }
    }
  }
}
