package io.quorate.gateway.internal.http;

import static io.quorate.gateway.internal.http.Frame.END_OF_STREAM_AND_HEADERS;
import static io.quorate.gateway.internal.http.Frame.HEADERS;
import static io.quorate.gateway.internal.http.Frame.PREFACE;
import static io.quorate.gateway.internal.http.Frame.REQUEST;
import static io.quorate.gateway.internal.http.Frame.RESET;
import static io.quorate.gateway.internal.http.Frame.SETTINGS;
import static io.quorate.gateway.internal.http.Frame.frame;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that sends or reads too little, or too much, ends alone. */
@Timeout(300)
class HttpServerTest {

  private final AtomicInteger requests = new AtomicInteger();
  private final CountDownLatch given = new CountDownLatch(1);
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    HttpLimits few =
        new HttpLimits(1 << 10, 100, 64 << 10, Duration.ofMillis(300), 4 << 20, 4 << 20, 100);
    server =
        HttpServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            Optional.empty(),
            few,
            exchange -> {
              requests.incrementAndGet();
              exchange.headers(new DefaultHttp2Headers().status("200"), false);
              return new Endless(exchange);
            });
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /** Sends for as long as the client reads. */
  private final class Endless implements Exchange.Listener {
    private final Exchange exchange;

    Endless(Exchange exchange) {
      this.exchange = exchange;
    }

    @Override
    public void onData(ByteBuf data) {
      exchange.consumed(data.readableBytes());
    }

    @Override
    public void onEnd() {
      onWritable();
    }

    @Override
    public void onCancel() {
      given.countDown();
    }

    @Override
    public void onWritable() {
      while (exchange.isWritable()) {
        exchange.data(Unpooled.buffer(1 << 10).writeZero(1 << 10), false);
      }
    }
  }

  private Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), server.address().getPort());
  }

  /** Until the server ends the connection. */
  private static byte[] rest(Socket client) throws IOException {
    return client.getInputStream().readAllBytes();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "PRI * HT", "GET / HTTP/1.1\r\nhost: a\r\n", PREFACE})
  void connection_without_a_request_is_ended(String beginning) throws IOException {
    try (Socket client = connect()) {
      client.getOutputStream().write(beginning.getBytes(US_ASCII));
      rest(client);
    }
    assertThat(requests).hasValue(0);
  }

  @Test
  void client_of_http_1_that_reads_nothing_is_given_up() throws Exception {
    try (Socket client = connect()) {
      client.getOutputStream().write("GET / HTTP/1.1\r\nhost: a\r\n\r\n".getBytes(US_ASCII));
      given.await();
    }
  }

  @Test
  void client_of_http_2_that_reads_nothing_is_given_up() throws Exception {
    byte[] noWindow = {0, 4, 0, 0, 0, 0};
    try (Socket client = connect()) {
      client.getOutputStream().write(PREFACE.getBytes(US_ASCII));
      client.getOutputStream().write(frame(SETTINGS, 0, 0, noWindow));
      client.getOutputStream().write(frame(HEADERS, END_OF_STREAM_AND_HEADERS, 1, REQUEST));
      given.await();
    }
  }

  @Test
  void client_that_takes_requests_back_at_once_is_cut_off() throws IOException {
    int most = 10_000;
    try (Socket client = connect()) {
      client.getOutputStream().write(PREFACE.getBytes(US_ASCII));
      client.getOutputStream().write(frame(SETTINGS, 0, 0));
      for (int stream = 1; stream < 2 * most; stream += 2) {
        client.getOutputStream().write(frame(HEADERS, END_OF_STREAM_AND_HEADERS, stream, REQUEST));
        client.getOutputStream().write(frame(RESET, 0, stream, new byte[] {0, 0, 0, 8}));
      }
      rest(client);
    } catch (SocketException cutOff) {
      // The server has closed the connection while there was more to read.
    }
    assertThat(requests.get()).isBetween(1, 1_000);
  }
}
