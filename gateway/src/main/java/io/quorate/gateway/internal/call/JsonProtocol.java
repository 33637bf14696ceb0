package io.quorate.gateway.internal.call;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Head;
import io.quorate.gateway.internal.json.InvalidRequestException;
import io.quorate.gateway.internal.json.JsonSplitter;
import io.quorate.gateway.internal.json.MessageTooLargeException;
import io.quorate.gateway.internal.json.ResponseWriter.Content;
import java.util.ArrayList;
import java.util.List;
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
    this.form = StreamForm.accepted(exchange.request().get(HttpHeaderNames.ACCEPT));
    this.splitter =
        rule.method().isClientStreaming() && rule.hasBody()
            ? new JsonSplitter(
                contentType.startsWith(StreamForm.LINES.contentType)
                    ? JsonSplitter.Form.LINES
                    : JsonSplitter.Form.ARRAY,
                bytesMax,
                parts::add)
            : null;
  }

  @Override
  public void read(ByteBuf data, Consumer<byte[]> messages) {
    ByteString part = UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(data));
    if (splitter != null) {
      split(() -> splitter.add(part), messages);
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
    } else {
      messages.accept(message(body));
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
      return rule.reader().read(values, query, contentType, json).toByteArray();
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
      content =
          rule.writer().write(DynamicMessage.parseFrom(rule.method().getOutputType(), message));
    } catch (InvalidProtocolBufferException e) {
      throw Status.INTERNAL
          .withDescription("the answer cannot be written as JSON: " + e.getMessage())
          .asRuntimeException();
    }
    if (rule.method().isServerStreaming()) {
      String before = hasBegun ? form.between : form.start;
      beginStream();
      write(before + form.before, content.data(), form.after);
    } else {
      answer = content;
    }
  }

  private void beginStream() {
    if (!hasBegun) {
      hasBegun = true;
      exchange.headers(
          head.status(Head.OK).set(HttpHeaderNames.CONTENT_TYPE, form.contentType), false);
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
      beginStream();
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
      JsonError.send(exchange, status, trailers);
      return;
    }
    String error = JsonError.json(StatusProto.fromStatusAndTrailers(status, trailers));
    write(form.between, ByteString.copyFromUtf8(form.error(error)), form.end);
    exchange.data(Unpooled.EMPTY_BUFFER, true);
  }
}
