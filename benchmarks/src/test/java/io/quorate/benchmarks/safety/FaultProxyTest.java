package io.quorate.benchmarks.safety;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the proxy in front of an echo server. */
@Timeout(300)
@Tag("repeat")
final class FaultProxyTest {
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private ServerSocket server;
  private FaultProxy proxy;

  @BeforeEach
  void open() throws IOException {
    server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::serve);
    proxy = new FaultProxy(server.getLocalPort());
  }

  private void serve() {
    while (!server.isClosed()) {
      try {
        Socket client = server.accept();
        Thread.ofVirtual().start(() -> echo(client));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void echo(Socket client) {
    try (client) {
      client.getInputStream().transferTo(client.getOutputStream());
    } catch (IOException gone) {
      // Treated as the end of input.
    }
    events.add("left");
  }

  @AfterEach
  void close() throws IOException {
    proxy.close();
    server.close();
  }

  private Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), proxy.port());
  }

  private static String roundTrip(Socket client, String text) throws IOException {
    client.getOutputStream().write(text.getBytes(US_ASCII));
    return new String(client.getInputStream().readNBytes(text.length()), US_ASCII);
  }

  @Test
  void keyword_split_across_two_reads_is_matched_and_forwarded() throws Exception {
    proxy.injectAt("commit prepared", 2, link -> events.add("second"));
    try (Socket client = connect()) {
      assertThat(roundTrip(client, "COMMIT PREPARED 'a'")).isEqualTo("COMMIT PREPARED 'a'");
      assertThat(roundTrip(client, "commit pre")).isEqualTo("commit pre");
      assertThat(events).isEmpty();
      assertThat(roundTrip(client, "pared 'b'")).isEqualTo("pared 'b'");
      assertThat(events).containsExactly("second");
    }
  }

  @Test
  void disconnecting_the_client_leaves_the_server_side_half_open() throws Exception {
    proxy.injectAt("xa commit", 1, FaultProxy::disconnectClient);
    try (Socket client = connect()) {
      assertThat(roundTrip(client, "hello")).isEqualTo("hello");
      assertThat(roundTrip(client, "xa commit")).isEmpty();
      assertThat(events).isEmpty();
      proxy.closeHalfOpen();
      assertThat(events.take()).isEqualTo("left");
    }
  }

  @Test
  void data_sent_while_frozen_is_dropped_and_new_connections_work_afterwards() throws Exception {
    try (Socket client = connect()) {
      assertThat(roundTrip(client, "hello")).isEqualTo("hello");
      proxy.injectAt(
          "now",
          1,
          link -> {
            proxy.freeze();
            events.add("frozen");
          });
      client.getOutputStream().write("now".getBytes(US_ASCII));
      assertThat(events.take()).isEqualTo("frozen");
      proxy.unfreeze();
      assertThat(client.getInputStream().read()).isEqualTo(-1);
    }
    try (Socket next = connect()) {
      assertThat(roundTrip(next, "again")).isEqualTo("again");
    }
  }
}
