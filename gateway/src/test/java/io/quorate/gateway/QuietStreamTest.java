package io.quorate.gateway;

import static io.quorate.gateway.ScriptedShop.metadata;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.gateway.ScriptedShop.Call;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Heartbeats keep an idle stream alive, and an end marker stops browsers from reconnecting. */
@Timeout(300)
class QuietStreamTest {
  private ScriptedShop shop;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    shop = new ScriptedShop(directory);
  }

  @AfterEach
  void stop() {
    shop.close();
  }

  private static final String WATCH = "/v1/items:watch";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "text/event-stream    | :  | (:\\n"
            + "\\n"
            + ")+data: M\\n"
            + "\\n"
            + "(:\\n"
            + "\\n"
            + ")*event: end\\n"
            + "id: quorate-end\\n"
            + "data:\\n"
            + "\\n",
        "application/x-ndjson | ' '| ' +M\\n *'",
        "application/json     | [  | \\[ +M *]"
      })
  void the_head_and_heartbeats_precede_the_first_message(String accept, char first, String form)
      throws Exception {
    shop.serve("", "heartbeat: 20ms");
    HttpResponse<InputStream> response =
        shop.client.send(
            shop.request(WATCH).header("accept", accept).build(), BodyHandlers.ofInputStream());
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().firstValue("content-type")).contains(accept);
    try (InputStream body = response.body()) {
      String start = new String(body.readNBytes(7), UTF_8); // Several heartbeats in each form.
      assertThat(start.charAt(0)).isEqualTo(first);
      shop.next().respond();
      assertThat(start + new String(body.readAllBytes(), UTF_8))
          .matches(form.replace("M", "\\{\"name\":\"tea\"}"));
    }
  }

  @Test
  void headers_of_the_service_start_the_response_and_a_later_error_is_its_last_element()
      throws Exception {
    shop.serve("", "heartbeat: 1h");
    CompletableFuture<HttpResponse<InputStream>> response =
        shop.client.sendAsync(shop.request(WATCH).build(), BodyHandlers.ofInputStream());
    Call call = shop.next();
    call.server().sendHeaders(metadata("x-shelf", "7"));
    assertThat(response.join().headers().firstValue("x-shelf")).contains("7");
    call.server().close(Status.ABORTED, new Metadata());
    assertThat(response.join().body()).hasContent("[ {\"error\":{\"code\":10}}]");
  }

  @Test
  void browser_that_reconnects_after_the_end_gets_204() throws Exception {
    shop.serve("", "heartbeat: 1h");
    assertThat(
            shop.send(shop.request(WATCH).header("last-event-id", "quorate-end"))
                .join()
                .statusCode())
        .isEqualTo(204);
    assertThat(shop.served(shop.request(WATCH).header("last-event-id", "7")).statusCode())
        .isEqualTo(200);
  }
}
