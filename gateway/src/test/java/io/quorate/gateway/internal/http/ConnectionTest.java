package io.quorate.gateway.internal.http;

import static io.quorate.gateway.internal.http.Frame.DATA;
import static io.quorate.gateway.internal.http.Frame.END_OF_HEADERS;
import static io.quorate.gateway.internal.http.Frame.END_OF_STREAM_AND_HEADERS;
import static io.quorate.gateway.internal.http.Frame.GOAWAY;
import static io.quorate.gateway.internal.http.Frame.HEADERS;
import static io.quorate.gateway.internal.http.Frame.PING;
import static io.quorate.gateway.internal.http.Frame.PREFACE;
import static io.quorate.gateway.internal.http.Frame.REQUEST;
import static io.quorate.gateway.internal.http.Frame.RESET;
import static io.quorate.gateway.internal.http.Frame.SETTINGS;
import static io.quorate.gateway.internal.http.Frame.WINDOW_UPDATE;
import static io.quorate.gateway.internal.http.Frame.frame;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2Headers;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The wire-level behaviour of HTTP/1.1 and HTTP/2 connections, on an embedded channel. */
class ConnectionTest {
  private static final String GET = "GET / HTTP/1.1\r\nhost: a\r\n\r\n";

  private final List<Exchange> requests = new ArrayList<>();
  private int cancellations;
  private final EmbeddedChannel connection =
      new EmbeddedChannel(
          new WriteCoalescer(),
          new ProtocolSelector(
              new ServerContext(
                  HttpLimits.defaults(),
                  new HttpDate(InstantSource.fixed(Instant.parse("2031-03-02T04:05:06.900Z"))),
                  Violation.rejectBefore(exchange -> {
                    requests.add(exchange);
                    return new Cancellable();
                  }))));

  private final class Cancellable implements Exchange.Listener {
    @Override
    public void onData(ByteBuf data) {}

    @Override
    public void onEnd() {}

    @Override
    public void onCancel() {
      cancellations++;
    }

    @Override
    public void onWritable() {}
  }

  @AfterEach
  void stop() {
    connection.finishAndReleaseAll();
  }

  private void receive(byte[]... parts) {
    connection.writeInbound(Unpooled.wrappedBuffer(parts));
  }

  private void beginHttp2() {
    receive(PREFACE.getBytes(US_ASCII), frame(SETTINGS, 0, 0));
    sent();
  }

  private ByteBuf sent() {
    connection.runPendingTasks();
    ByteBuf all = Unpooled.buffer();
    for (ByteBuf part = connection.readOutbound(); part != null; part = connection.readOutbound()) {
      all.writeBytes(part);
      part.release();
    }
    return all;
  }

  /** Writes a complete response in a single event loop task. */
  private void sendResponse(Exchange exchange) {
    connection
        .eventLoop()
        .execute(() -> {
          exchange.headers(Head.empty().status(Head.OK), false);
          exchange.data(Unpooled.copiedBuffer("tea", US_ASCII), true);
        });
  }

  @Test
  void responses_and_rejections_have_a_date() {
    String date = "date: Sun, 02 Mar 2031 04:05:06 GMT\r\n";
    receive(GET.getBytes(US_ASCII));
    sendResponse(requests.getFirst());
    assertThat(sent().toString(US_ASCII)).contains("200 OK", date);

    receive("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
    assertThat(sent().toString(US_ASCII)).contains("400 Bad Request", date);
  }

  @Test
  void head_over_http_1_ends_with_its_headers_and_cancels_an_endless_stream() {
    receive((GET.replace("GET", "HEAD").repeat(2) + GET).getBytes(US_ASCII));
    sendResponse(requests.getFirst());
    assertThat(sent().toString(US_ASCII)).endsWith("GMT\r\n\r\n");
    assertThat(cancellations).isZero();

    requests.getLast().headers(Head.empty().status(Head.OK), false);
    assertThat(sent().toString(US_ASCII)).endsWith("GMT\r\n\r\n");
    assertThat(cancellations).isOne();
    assertThat(requests).hasSize(3);
  }

  @Test
  void head_over_http_2_ends_with_its_headers_and_cancels_an_endless_stream() {
    beginHttp2();
    byte[] head = {2, 4, 'H', 'E', 'A', 'D', (byte) 0x86, (byte) 0x84, 0x41, 1, 'a'};
    receive(frame(HEADERS, END_OF_STREAM_AND_HEADERS, 1, head));
    Http2Headers response = Head.empty().status(Head.OK);
    requests.getFirst().headers(response, false);

    assertThat(Frame.all(sent())).extracting(Frame::type).containsExactly(HEADERS);
    assertThat(connection.pipeline().get(Http2Handler.class).connection().numActiveStreams())
        .isZero();
    assertThat(response.get("date")).hasToString("Sun, 02 Mar 2031 04:05:06 GMT");
    assertThat(cancellations).isOne();
  }

  @Test
  void early_response_keeps_its_body() {
    beginHttp2();
    receive(frame(HEADERS, END_OF_HEADERS, 1, REQUEST));
    sendResponse(requests.getFirst());

    assertThat(Frame.all(sent()))
        .extracting(Frame::type)
        .containsExactly(HEADERS, WINDOW_UPDATE, DATA);
  }

  @Test
  void stalled_stream_does_not_exhaust_the_connection_window() {
    receive(PREFACE.getBytes(US_ASCII), frame(SETTINGS, 0, 0));
    byte[] data = frame(DATA, 0, 1, new byte[16_000]);
    receive(frame(HEADERS, END_OF_HEADERS, 1, REQUEST), data, data, data, data);

    assertThat(Frame.all(sent()))
        .filteredOn(each -> each.type() != SETTINGS)
        .isNotEmpty()
        .allMatch(each -> each.type() == WINDOW_UPDATE && each.stream() == 0);
  }

  @Test
  void client_may_cancel_every_other_request() {
    beginHttp2();
    for (int stream = 1; stream < 4_000; stream += 4) {
      receive(
          frame(HEADERS, END_OF_STREAM_AND_HEADERS, stream, REQUEST),
          frame(RESET, 0, stream, new byte[] {0, 0, 0, 8}),
          frame(HEADERS, END_OF_STREAM_AND_HEADERS, stream + 2, REQUEST));
      sendResponse(requests.getLast());
      sent();
    }

    assertThat(requests).hasSize(2_000);
  }

  @Test
  void expired_deadlines_do_not_count_as_a_rapid_reset_attack() {
    ResetBudget budget = new ResetBudget(100);
    for (int i = 0; i < 10_000; i++) {
      budget.streamClosed(true, Duration.ofMillis(50).toNanos());
    }

    assertThat(budget.isSpent()).isFalse();
  }

  @Test
  void drain_serves_an_http_2_stream_that_was_in_transit() {
    connection.freezeTime();
    beginHttp2();
    connection.pipeline().fireUserEventTriggered(Drain.ANNOUNCE);
    List<Frame> announced = Frame.all(sent());
    assertThat(announced).extracting(Frame::type).containsExactly(GOAWAY, PING);

    receive(
        frame(HEADERS, END_OF_STREAM_AND_HEADERS, 1, REQUEST),
        frame(PING, 1, 0, ByteBufUtil.getBytes(announced.getLast().payload())));
    sendResponse(requests.getFirst());

    List<Frame> last = Frame.all(sent());
    assertThat(last).extracting(Frame::type).containsExactly(GOAWAY, HEADERS, DATA);
    assertThat(last.getFirst().payload().readInt()).isEqualTo(1);

    receive(frame(WINDOW_UPDATE, 0, 0, new byte[] {0, 0, 0, 3}));
    assertThat(connection.isOpen()).as("open while the client reads the response").isTrue();
    connection.advanceTimeBy(1, TimeUnit.SECONDS);
    connection.runPendingTasks();
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void drain_closes_an_idle_http_2_connection_after_one_round_trip() {
    connection.freezeTime();
    beginHttp2();
    receive(frame(HEADERS, END_OF_STREAM_AND_HEADERS, 1, REQUEST));
    sendResponse(requests.getFirst());
    sent();
    connection.pipeline().fireUserEventTriggered(Drain.ANNOUNCE);

    receive(frame(PING, 1, 0, ByteBufUtil.getBytes(Frame.all(sent()).getLast().payload())));

    assertThat(Frame.all(sent())).extracting(Frame::type).containsExactly(GOAWAY);
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void drain_serves_an_http_1_request_that_was_in_transit() {
    connection.pipeline().fireUserEventTriggered(Drain.ANNOUNCE);
    receive(GET.getBytes(US_ASCII));
    sendResponse(requests.getFirst());

    assertThat(sent().toString(US_ASCII)).contains("200 OK", "connection: close", "tea");
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void queued_pipelined_request_pauses_reading() {
    receive(GET.repeat(2).getBytes(US_ASCII));
    assertThat(connection.config().isAutoRead()).isFalse();

    sendResponse(requests.getFirst());
    sent();
    assertThat(requests).hasSize(2);
    assertThat(connection.config().isAutoRead()).isTrue();
  }

  @Test
  void small_and_large_writes_keep_their_order() {
    ByteBuf expected = Unpooled.buffer();
    List<ChannelFuture> writes = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      byte[] bytes = new byte[i * 37 % 1_200];
      Arrays.fill(bytes, (byte) i);
      expected.writeBytes(bytes);
      writes.add(connection.write(Unpooled.wrappedBuffer(bytes)));
    }
    assertThat(writes).noneMatch(ChannelFuture::isDone);
    connection.flush();

    assertThat(sent()).isEqualTo(expected);
    assertThat(writes).allMatch(ChannelFuture::isSuccess);
  }

  @Test
  void stalled_response_neither_blocks_other_streams_nor_keeps_its_listener() {
    beginHttp2();
    receive(
        frame(HEADERS, END_OF_STREAM_AND_HEADERS, 1, REQUEST),
        frame(HEADERS, END_OF_STREAM_AND_HEADERS, 3, REQUEST));
    requests.getFirst().respond(Head.empty().status(Head.OK), new byte[500_000]);
    sent();
    assertThat(requests.getLast().isWritable()).isTrue();
    assertThat(requests.getFirst().listener).isSameAs(Exchange.Listener.ANSWERED);
  }
}
