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
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The server's protection against idle clients, clients that do not read, and rapid resets. */
@Timeout(300)
class HttpServerTest {

  private static final Duration IDLE = Duration.ofMinutes(1);

  private final AtomicInteger requests = new AtomicInteger();
  private volatile boolean isCancelled;

  private static HttpLimits limits(Duration idle) {
    return new HttpLimits(1 << 10, 100, 64 << 20, idle, 4 << 20, 4 << 20, 100);
  }

  private Exchange.Listener handle(Exchange exchange) {
    requests.incrementAndGet();
    exchange.headers(new DefaultHttp2Headers().status("200"), false);
    return new Endless(exchange);
  }

  private HttpServer start(Duration idle) throws IOException {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return HttpServer.start(
        address, Optional.empty(), limits(idle), Violation.rejectBefore(this::handle));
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
      isCancelled = true;
    }

    @Override
    public void onWritable() {
      while (exchange.isWritable()) {
        exchange.data(Unpooled.buffer(1 << 10).writeZero(1 << 10), false);
      }
    }
  }

  private static Socket connect(HttpServer server) throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), server.address().getPort());
  }

  /** Sends the bytes, and reads until the server ends the connection. */
  private static void sendAndAwaitClose(Socket client, byte[] bytes) throws IOException {
    try {
      client.getOutputStream().write(bytes);
      client.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (SocketException reset) {
      // The server has closed the connection with unread input.
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "PRI * HT", "GET / HTTP/1.1\r\nhost: a\r\n", PREFACE})
  void connection_without_a_request_is_closed(String beginning) throws IOException {
    try (HttpServer server = start(Duration.ofMillis(300));
        Socket client = connect(server)) {
      sendAndAwaitClose(client, beginning.getBytes(US_ASCII));
    }
    assertThat(requests).hasValue(0);
  }

  @Test
  @Tag("repeat")
  void response_is_cancelled_if_an_http_1_client_does_not_read() {
    ChannelHandler fullSocket =
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void flush(ChannelHandlerContext context) {}
        };
    assertCancelledWhenIdle(
        new EmbeddedChannel(fullSocket), "GET / HTTP/1.1\r\nhost: a\r\n\r\n".getBytes(US_ASCII));
  }

  @Test
  @Tag("repeat")
  void response_is_cancelled_if_an_http_2_client_does_not_read() {
    byte[] noWindow = {0, 4, 0, 0, 0, 0};
    assertCancelledWhenIdle(
        new EmbeddedChannel(),
        PREFACE.getBytes(US_ASCII),
        frame(SETTINGS, 0, 0, noWindow),
        frame(HEADERS, END_OF_STREAM_AND_HEADERS, 1, REQUEST));
  }

  /** Uses simulated time, because a real idle timeout could expire before the request arrives. */
  private void assertCancelledWhenIdle(EmbeddedChannel connection, byte[]... request) {
    connection.freezeTime();
    HttpDate date = new HttpDate(InstantSource.system());
    connection
        .pipeline()
        .addLast(
            new WriteCoalescer(),
            new ProtocolSelector(new ServerContext(limits(IDLE), date, this::handle)));
    connection.writeInbound(Unpooled.wrappedBuffer(request));

    advance(connection, IDLE);
    assertThat(requests).hasValue(1);
    assertThat(isCancelled).isFalse();

    advance(connection, IDLE);
    assertThat(isCancelled).isTrue();
    connection.finishAndReleaseAll();
  }

  private static void advance(EmbeddedChannel connection, Duration time) {
    for (long second = 0; second < time.toSeconds(); second++) {
      connection.advanceTimeBy(1, TimeUnit.SECONDS);
      connection.runPendingTasks();
    }
  }

  @Test
  @Tag("repeat")
  void rapid_reset_attack_closes_the_connection() throws IOException {
    // A single write, so that a delay of the client cannot make a reset look late.
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    frames.writeBytes(PREFACE.getBytes(US_ASCII));
    frames.writeBytes(frame(SETTINGS, 0, 0));
    for (int stream = 1; stream < 20_000; stream += 2) {
      frames.writeBytes(frame(HEADERS, END_OF_STREAM_AND_HEADERS, stream, REQUEST));
      frames.writeBytes(frame(RESET, 0, stream, new byte[] {0, 0, 0, 8}));
    }
    try (HttpServer server = start(IDLE);
        Socket client = connect(server)) {
      sendAndAwaitClose(client, frames.toByteArray());
    }
    assertThat(requests.get()).isBetween(1, 1_000);
  }
}
