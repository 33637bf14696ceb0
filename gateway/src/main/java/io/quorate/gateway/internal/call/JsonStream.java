package io.quorate.gateway.internal.call;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Head;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes a server stream as an HTTP response. The head is held back until the first message, so
 * that an early error still gets its own status code, but only for a short time: browsers and
 * proxies give up on a response that does not start, or that stays silent.
 *
 * <p>Unless it is an {@code HttpBody}, an idle stream gets its headers 1 s after the service's
 * headers, or after the heartbeat interval if the service sends none. From then on an error is the
 * last element of the stream, and headers that the service sends later are lost.
 */
final class JsonStream {
  /** The wait for a message or an error once the service has sent its headers. */
  private static final Duration AFTER_HEADERS = Duration.ofSeconds(1);

  private final Exchange exchange;
  private final StreamForm form;
  private final Duration heartbeat;

  private Http2Headers head = Head.empty().status(Head.OK);
  private @Nullable Future<?> timer;
  private boolean hasBegun;
  private boolean hasMessage;
  private boolean isQuiet = true;
  private boolean isStopped;

  JsonStream(Exchange exchange, StreamForm form, Duration heartbeat) {
    this.exchange = exchange;
    this.form = form;
    this.heartbeat = heartbeat;
  }

  boolean hasBegun() {
    return hasBegun;
  }

  /** Starts the heartbeats, unless they run already. Called once the service has a request. */
  void expectResponse() {
    if (timer == null) {
      tickAfter(heartbeat);
    }
  }

  /** Sets the response head; it comes too late if a heartbeat has started the response. */
  void head(Http2Headers fromService) {
    if (!hasBegun) {
      head = fromService;
      cancelTimer();
      tickAfter(AFTER_HEADERS.compareTo(heartbeat) < 0 ? AFTER_HEADERS : heartbeat);
    }
  }

  private void tickAfter(Duration delay) {
    // Raw data has no place for a heartbeat, and its first message determines the content type.
    if (form != StreamForm.RAW && !isStopped) {
      timer = exchange.eventLoop().schedule(this::tick, delay.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void tick() {
    if (isQuiet && (!hasBegun || exchange.isWritable())) {
      write(begin("") + form.heartbeat, ByteString.EMPTY, "", false);
    }
    isQuiet = true;
    // Half the interval, so that no silence lasts longer than the whole one.
    tickAfter(heartbeat.dividedBy(2));
  }

  /**
   * Sends the head unless the stream is raw data: {@code EventSource} reconnects only after a 200.
   */
  boolean beginNow() {
    if (form != StreamForm.RAW && !hasBegun) {
      write(begin("") + form.heartbeat, ByteString.EMPTY, "", false);
    }
    return form != StreamForm.RAW;
  }

  /** On the first call, sends the response head and returns the body's opening text. */
  private String begin(String rawType) {
    if (hasBegun) {
      return "";
    }
    hasBegun = true;
    if (form != StreamForm.RAW) {
      head.add(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT);
      head.set("x-accel-buffering", "no"); // Otherwise an nginx in front buffers the messages.
    }
    boolean isTyped = form == StreamForm.RAW && !rawType.isEmpty();
    head.set(HttpHeaderNames.CONTENT_TYPE, isTyped ? rawType : form.contentType);
    exchange.headers(head, false);
    return form.start;
  }

  void message(String type, ByteString content) {
    write(begin(type) + separator() + form.before, content, form.after, false);
    hasMessage = true;
    isQuiet = false;
  }

  private String separator() {
    return hasMessage ? form.between : "";
  }

  void complete() {
    stop();
    write(begin("") + form.completed, ByteString.EMPTY, form.end, true);
  }

  /** Reports an error in a response whose head has already been sent, and ends it. */
  void fail(String errorJson) {
    stop();
    if (form == StreamForm.RAW) {
      exchange.reset();
    } else {
      write(separator(), ByteString.copyFromUtf8(form.error(errorJson)), form.end, true);
    }
  }

  void stop() {
    isStopped = true;
    cancelTimer();
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  private void write(String before, ByteString content, String after, boolean isEnd) {
    ByteBuf data = Unpooled.buffer(before.length() + content.size() + after.length());
    data.writeBytes(before.getBytes(US_ASCII));
    data.writeBytes(content.asReadOnlyByteBuffer());
    data.writeBytes(after.getBytes(US_ASCII));
    exchange.data(data, isEnd);
  }
}
