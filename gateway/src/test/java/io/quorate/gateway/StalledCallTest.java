package io.quorate.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON calls in which one side stops sending. */
@Timeout(300)
class StalledCallTest {
  @ParameterizedTest
  @ValueSource(strings = {"timeout: 200ms", "idle_timeout: 200ms"})
  void client_that_sends_no_body_gets_408(String setting, @TempDir Path files) throws Exception {
    try (ScriptedShop shop = new ScriptedShop(files);
        Socket client = new Socket()) {
      client.connect(shop.serve("", setting).address());
      client
          .getOutputStream()
          .write("POST /v1/items HTTP/1.1\r\nhost: a\r\ncontent-length: 9\r\n\r\n".getBytes(UTF_8));
      assertThat(new String(client.getInputStream().readNBytes(12), UTF_8))
          .isEqualTo("HTTP/1.1 408");
    }
  }

  @Test
  void silent_stream_ends_after_the_idle_timeout(@TempDir Path files) throws Exception {
    try (ScriptedShop shop = new ScriptedShop(files)) {
      shop.serve("", "heartbeat: 1h\nrules: [{method: WatchItems, idle_timeout: 0.2s}]");
      HttpResponse<String> response = shop.get("/v1/items:watch").get();
      assertThat(response.statusCode()).isEqualTo(504);
      assertThat(response.body()).contains("idle timeout");
    }
  }
}
