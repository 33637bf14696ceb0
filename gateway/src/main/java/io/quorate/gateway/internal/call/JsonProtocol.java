package io.quorate.gateway.internal.call;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Head;
import io.quorate.gateway.internal.json.InvalidRequestException;
import io.quorate.gateway.internal.json.JsonSplitter;
import io.quorate.gateway.internal.json.MessageTooLargeException;
import io.quorate.gateway.internal.json.ResponseWriter.Content;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client that speaks HTTP and JSON. The status of a response says how the call has ended, unless
 * it is a stream that has begun: then its last message does.
 */
final class JsonProtocol implements ClientProtocol {
  private final Exchange exchange;
  private final JsonRule rule;
  private final Map<String, String> values;
  private final String query;
  private final String contentType;
  private final int bytesMax;
  private ByteString body = ByteString.EMPTY;
  private final List<ByteString> parts = new ArrayList<>();
  private final @Nullable JsonSplitter splitter;
  private final StreamForm form;

  /** Whether each part of the body is a message, as it arrives. */
  private final boolean isUpload;

  private boolean hasUploaded;
  private Http2Headers head = Head.empty();
  private @Nullable Content answer;
  private boolean hasBegun;

  /**
   * A call.
   *
   * @param values that the path sets
   * @param query without the question mark
   */
  JsonProtocol(
      Exchange exchange, JsonRule rule, Map<String, String> values, String query, int bytesMax) {
    this.exchange = exchange;
    this.rule = rule;
    this.values = values;
    this.query = query;
    this.bytesMax = bytesMax;
    CharSequence type = exchange.request().get(HttpHeaderNames.CONTENT_TYPE);
    this.contentType = type == null ? "" : type.toString();
    this.form =
        rule.writer().isRaw() || !rule.method().isServerStreaming()
            ? StreamForm.RAW
            : StreamForm.accepted(exchange.request().getAll(HttpHeaderNames.ACCEPT));
    this.isUpload = rule.method().isClientStreaming() && rule.reader().isRaw();
    this.splitter =
        rule.method().isClientStreaming() && rule.hasBody() && !isUpload
            ? new JsonSplitter(
                contentType.toLowerCase(Locale.ROOT).startsWith(StreamForm.LINES.contentType)
                    ? JsonSplitter.Form.LINES
                    : JsonSplitter.Form.ARRAY,
                bytesMax,
                parts::add)
            : null;
  }

  @Override
  public void read(ByteBuf data, Consumer<byte[]> messages) {
    CharSequence coding = exchange.request().get(HttpHeaderNames.CONTENT_ENCODING);
    if (coding != null && !HttpHeaderValues.IDENTITY.contentEqualsIgnoreCase(coding)) {
      throw HttpRefusal.of(
          415, Status.INVALID_ARGUMENT, "content-encoding: " + coding + " (expected: none)");
    }
    ByteString part = UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(data));
    if (splitter != null) {
      split(() -> splitter.add(part), messages);
    } else if (isUpload) {
      hasUploaded = true;
      messages.accept(message(part));
    } else if (rule.hasBody()) {
      if (body.size() + part.size() > bytesMax) {
        throw MessageFrames.tooLarge(bytesMax);
      }
      body = body.concat(part);
    }
  }

  @Override
  public void readEnd(Consumer<byte[]> messages) {
    if (splitter != null) {
      split(splitter::end, messages);
    } else if (!hasUploaded) {
      messages.accept(message(body));
      body = ByteString.EMPTY;
    }
  }

  private void split(Runnable more, Consumer<byte[]> messages) {
    try {
      more.run();
    } catch (InvalidRequestException e) {
      throw JsonError.of(e);
    } catch (MessageTooLargeException e) {
      throw MessageFrames.tooLarge(bytesMax);
    }
    for (ByteString part : parts) {
      messages.accept(message(part));
    }
    parts.clear();
  }

  private byte[] message(ByteString json) {
    try {
      return rule.reader().read(values, query, contentType, json);
    } catch (InvalidRequestException e) {
      throw JsonError.of(e);
    }
  }

  @Override
  public void begin(Metadata headers) {
    head = HeaderTranslation.toHeaders(headers);
  }

  @Override
  public void message(byte[] message) {
    Content content;
    try {
      content = rule.writer().write(message);
    } catch (InvalidProtocolBufferException e) {
      throw Status.INTERNAL
          .withDescription("the answer cannot be written as JSON: " + e.getMessage())
          .asRuntimeException();
    }
    if (!HeaderTranslation.isPrintable(content.type())) {
      throw Status.INTERNAL
          .withDescription("the answer's content_type is no header value")
          .asRuntimeException();
    }
    if (rule.method().isServerStreaming()) {
      String before = hasBegun ? form.between : form.start;
      beginStream(
          form == StreamForm.RAW && !content.type().isEmpty() ? content.type() : form.contentType);
      write(before + form.before, content.data(), form.after);
    } else {
      answer = content;
    }
  }

  private void beginStream(String type) {
    if (!hasBegun) {
      hasBegun = true;
      if (form != StreamForm.RAW) {
        head.add(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT);
        head.set("x-accel-buffering", "no"); // Else nginx before the gateway holds messages back.
      }
      exchange.headers(head.status(Head.OK).set(HttpHeaderNames.CONTENT_TYPE, type), false);
    }
  }

  private void write(String before, ByteString content, String after) {
    ByteBuf data = Unpooled.buffer(before.length() + content.size() + after.length());
    data.writeBytes(before.getBytes(US_ASCII));
    data.writeBytes(content.asReadOnlyByteBuffer());
    data.writeBytes(after.getBytes(US_ASCII));
    exchange.data(data, false);
  }

  @Override
  public void end(Status status, Metadata trailers) {
    if (!status.isOk()) {
      fail(status, trailers);
    } else if (rule.method().isServerStreaming()) {
      String start = hasBegun ? "" : form.start;
      beginStream(form.contentType);
      exchange.data(Unpooled.copiedBuffer(start + form.end, US_ASCII), true);
    } else if (answer == null) {
      fail(Status.INTERNAL.withDescription("the service has sent no answer"), trailers);
    } else {
      head.status(Head.OK);
      if (!answer.type().isEmpty()) {
        head.set(HttpHeaderNames.CONTENT_TYPE, answer.type());
      }
      head.set(HttpHeaderNames.CONTENT_LENGTH, Integer.toString(answer.data().size()));
      exchange.headers(head, false);
      exchange.data(Unpooled.wrappedBuffer(answer.data().toByteArray()), true);
    }
  }

  private void fail(Status status, Metadata trailers) {
    if (!hasBegun) {
      JsonError.send(
          exchange,
          head.add(HeaderTranslation.toHeaders(trailers)),
          status,
          trailers,
          rule.errors());
      return;
    }
    exchange.endsWith(status.getCode());
    if (form == StreamForm.RAW) {
      exchange.reset(); // It has no place for an error.
      return;
    }
    String error = JsonError.json(JsonError.of(status, trailers), rule.errors());
    write(form.between, ByteString.copyFromUtf8(form.error(error)), form.end);
    exchange.data(Unpooled.EMPTY_BUFFER, true);
  }
}
