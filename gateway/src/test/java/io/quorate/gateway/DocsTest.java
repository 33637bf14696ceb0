package io.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.shop.ShopProto;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The documentation page and the OpenAPI document of an embedded gateway. */
@Timeout(300)
class DocsTest {

  @Test
  void routes_are_described() throws Exception {
    try (Shop shop = new Shop();
        Gateway gateway =
            Gateway.builder()
                .service(
                    ShopProto.getDescriptor().findServiceByName("Shop"), shop.channelToService())
                .docs("/docs")
                .start();
        HttpClient client = HttpClient.newHttpClient()) {
      String base = "http://127.0.0.1:" + gateway.address().getPort();
      HttpResponse<String> page = get(client, base + "/docs");
      assertThat(page.headers().firstValue("content-type")).contains("text/html; charset=utf-8");
      assertThat(page.body()).startsWith("<!doctype html>");

      JsonNode api = JsonMapper.shared().readTree(get(client, base + "/docs/openapi.json").body());
      JsonNode get = api.at("/paths/~1v1~1items~1{name}/get");
      assertThat(get.get("operationId").asString()).isEqualTo("shop.Shop.GetItem");
      assertThat(get.get("parameters").valueStream().map(each -> each.get("name").asString()))
          .containsExactly("name", "terse");
      JsonNode create = api.at("/paths/~1v1~1items/post");
      assertThat(create.at("/requestBody/content/application~1json/schema/$ref").asString())
          .isEqualTo("#/components/schemas/shop.Item");
      assertThat(create.get("parameters").valueStream().map(each -> each.get("name").asString()))
          .containsExactly("request_id");
      assertThat(api.at("/components/schemas/shop.Item/properties/left/type").asString())
          .isEqualTo("integer");
      assertThat(get(client, base + "/v1/items/tea").statusCode()).isEqualTo(200);
    }
  }

  private static HttpResponse<String> get(HttpClient client, String uri) throws Exception {
    return client.send(HttpRequest.newBuilder(URI.create(uri)).build(), BodyHandlers.ofString());
  }
}
