package io.quorate.gateway.internal.http;

import static io.quorate.gateway.internal.http.Frame.DATA;
import static io.quorate.gateway.internal.http.Frame.END_OF_HEADERS;
import static io.quorate.gateway.internal.http.Frame.HEADERS;
import static io.quorate.gateway.internal.http.Frame.REQUEST;
import static io.quorate.gateway.internal.http.Frame.RESET;
import static io.quorate.gateway.internal.http.Frame.frame;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Discarding of a request's remaining body after an early response, on a manual clock. */
class EarlyResponseTest {
  private static final String UPLOAD = "POST / HTTP/1.1\r\nhost: a\r\n";

  private boolean rejects = true;
  private final EmbeddedChannel connection =
      new EmbeddedChannel(
          new ProtocolSelector(
              new ServerContext(
                  HttpLimits.defaults(),
                  new HttpDate(InstantSource.system()),
                  Violation.rejectBefore(this::handle))));

  private Exchange.Listener handle(Exchange exchange) {
    if (rejects) {
      exchange.headers(Head.empty().status("429"), true);
    }
    return Exchange.Listener.ANSWERED;
  }

  @BeforeEach
  void freeze() {
    connection.freezeTime();
  }

  @AfterEach
  void stop() {
    connection.finishAndReleaseAll();
  }

  private ByteBuf exchange(byte[]... parts) {
    if (connection.isOpen()) {
      connection.writeInbound(Unpooled.wrappedBuffer(parts));
    }
    ByteBuf all = Unpooled.buffer();
    for (ByteBuf part = connection.readOutbound(); part != null; part = connection.readOutbound()) {
      all.writeBytes(part);
      part.release();
    }
    return all;
  }

  private void beginHttp2() {
    exchange(
        Frame.PREFACE.getBytes(ISO_8859_1),
        frame(Frame.SETTINGS, 0, 0),
        frame(Frame.SETTINGS, 1, 0));
  }

  private static byte[] request(int stream, String header, String value) {
    String literal = "\0" + (char) header.length() + header + (char) value.length() + value;
    return frame(
        HEADERS,
        END_OF_HEADERS,
        stream,
        (new String(REQUEST, ISO_8859_1) + literal).getBytes(ISO_8859_1));
  }

  @ParameterizedTest
  @CsvSource({"false, false, 5", "false, true, 30", "true, false, 5", "true, true, 30"})
  void discarding_is_bounded_in_time(boolean isHttp2, boolean keepsSending, int expectedSeconds) {
    if (isHttp2) {
      beginHttp2();
    }
    exchange(
        isHttp2
            ? request(1, "a", "b")
            : (UPLOAD + "content-length: 999\r\n\r\n").getBytes(ISO_8859_1));
    byte[] part =
        !keepsSending ? new byte[0] : isHttp2 ? frame(DATA, 0, 1, new byte[1]) : new byte[1];
    int seconds = 0;
    for (;
        seconds < 60 && connection.isOpen() && connection.outboundMessages().isEmpty();
        seconds++) {
      if (keepsSending) {
        exchange(part);
      }
      connection.advanceTimeBy(1, TimeUnit.SECONDS);
      connection.runScheduledPendingTasks();
      connection.runPendingTasks();
    }
    assertThat(seconds).isEqualTo(expectedSeconds);
    assertThat(connection.isOpen()).isEqualTo(isHttp2);
  }

  @ParameterizedTest
  @CsvSource({
    "content-type, application/grpc, 0",
    "content-type, text/plain, 0",
    "content-type, text/plain, 1",
    "content-length, 99, 1"
  })
  void thousand_rejections_leave_the_connection_usable(String header, String value, int endFlag) {
    beginHttp2();
    for (int stream = 1; stream < 2_000; stream += 2) {
      List<Frame> frames = new ArrayList<>(Frame.all(exchange(request(stream, header, value))));
      frames.addAll(Frame.all(exchange(frame(DATA, endFlag, stream, new byte[2]))));
      assertThat(frames).extracting(Frame::type).contains(HEADERS).doesNotContain(Frame.GOAWAY);
      assertThat(frames)
          .filteredOn(each -> each.type() == RESET)
          .allMatch(each -> each.payload().getInt(0) == 0);
    }
  }

  @Test
  void real_protocol_errors_still_close_the_connection() {
    rejects = false;
    beginHttp2();
    List<Frame> frames = new ArrayList<>();
    for (int stream = 1; stream < 2_000; stream += 2) {
      frames.addAll(
          Frame.all(
              exchange(
                  request(stream, "content-length", "1"), frame(DATA, 1, stream, new byte[2]))));
    }
    assertThat(frames).extracting(Frame::type).contains(Frame.GOAWAY);
  }

  @Test
  void oversized_headers_fail_only_their_stream() {
    beginHttp2();
    // Each of these bytes stands for the header accept-encoding, which counts as 60 bytes.
    byte[] block = Arrays.copyOf(REQUEST, 900);
    Arrays.fill(block, REQUEST.length, block.length, (byte) 0x90);
    for (int stream = 1; stream < 600; stream += 2) {
      assertThat(
              exchange(frame(HEADERS, Frame.END_OF_STREAM_AND_HEADERS, stream, block))
                  .toString(ISO_8859_1))
          .contains("headers are too large");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "transfer-encoding: chunked||zz|, 400, invalid chunked encoding",
    "'transfer-encoding: gzip, chunked||0||', 501, (expected: chunked)",
    "transfer-encoding: gzip||, 400, unambiguous framing",
    "cookie: LARGE||, 431, limits.headers"
  })
  void invalid_request_gets_a_body_and_nothing_after_it_is_read(
      String rest, int status, String message) {
    rejects = false;
    String request = UPLOAD + rest.replace("|", "\r\n").replace("LARGE", "a".repeat(20_000));
    assertThat(exchange(request.getBytes(ISO_8859_1)).toString(ISO_8859_1))
        .startsWith("HTTP/1.1 " + status)
        .contains("connection: close", message);
    rejects = true;
    assertThat(exchange((UPLOAD + "\r\n").getBytes(ISO_8859_1)).readableBytes()).isZero();
    assertThat(connection.isOpen()).isTrue();
  }
}
