package io.quorate.gateway.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** HTTP/1.0 bodies without a length, which an orderly close marks as complete. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CutBodyTest {
  private static final String CHUNKED = "HTTP/1.1 200 OK|Transfer-Encoding: chunked||";

  @TempDir Path files;

  @Test
  void a_download_that_the_drain_cuts_ends_with_a_reset() throws Exception {
    try (Site site = new Site(files)) {
      site.a.script = (request, wire) -> wire.send(CHUNKED + "3|tea|");
      site.configure("shutdown: {drain: 10ms}\nroutes: {name: web, to: $A}");
      Wire client = site.connect().send("GET / HTTP/1.0||");
      assertThat(client.head().status()).isEqualTo(200);
      assertThat(client.bytes(3)).isEqualTo("tea");

      site.gateway().close();

      assertThatThrownBy(client.in::read).isInstanceOf(SocketException.class);
    }
  }

  @Test
  void a_slow_reader_gets_the_bytes_that_were_unsent_at_the_close() throws Exception {
    try (Site site = new Site(files);
        Socket socket = new Socket()) {
      String body = "x".repeat(0x4000);
      site.a.script = (request, wire) -> wire.send(CHUNKED + "4000|" + body + "|0||");
      site.configure("shutdown: {drain: 2min}\nroutes: {name: web, to: $A}");
      socket.setReceiveBufferSize(1 << 10);
      socket.connect(site.gateway().address());
      Wire client = new Wire(socket).send("GET / HTTP/1.0||");
      site.a.requests.take();

      site.gateway().close();

      assertThat(client.head().status()).isEqualTo(200);
      assertThat(client.in.readAllBytes()).hasSize(body.length());
    }
  }
}
