package io.quorate.gateway.internal.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.call.ClientProtocol.Messages;
import io.quorate.gateway.internal.json.InvalidRequestException;
import io.quorate.gateway.internal.json.JsonSplitter;
import io.quorate.gateway.internal.json.MessageTooLargeException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages of one HTTP request from its path, query and body.
 *
 * <p>A rule's {@code body} cannot name a nested field. The header {@code grpc-timeout} also applies
 * to JSON requests, and has at most eight digits.
 */
final class JsonRequest {
  private static final int CHUNK_BYTES = 32 << 10;

  private final JsonRule rule;
  private final Map<String, String> values;
  private final String query;
  private final String contentType;
  private final String coding;
  private final int bytesMax;

  private ByteString body = ByteString.EMPTY;
  private final List<ByteString> parts = new ArrayList<>();
  private final @Nullable JsonSplitter splitter;

  /** Whether each part of the body becomes a message as it arrives. */
  private final boolean isUpload;

  private boolean hasUploaded;

  /**
   * Creates the reader for one request.
   *
   * @param values the path variables
   * @param query without the question mark
   */
  JsonRequest(
      Http2Headers headers, JsonRule rule, Map<String, String> values, String query, int bytesMax) {
    this.rule = rule;
    this.values = values;
    this.query = query;
    this.bytesMax = bytesMax;
    CharSequence type = headers.get(HttpHeaderNames.CONTENT_TYPE);
    this.contentType = type == null ? "" : type.toString();
    this.coding =
        headers.contains(HttpHeaderNames.CONTENT_ENCODING)
            ? String.join(", ", headers.getAll(HttpHeaderNames.CONTENT_ENCODING))
            : "identity";
    this.isUpload = rule.method().isClientStreaming() && rule.reader().isRaw();
    this.splitter =
        rule.method().isClientStreaming() && !rule.body().isEmpty() && !isUpload
            ? new JsonSplitter(
                contentType.toLowerCase(Locale.ROOT).startsWith(StreamForm.LINES.contentType)
                    ? JsonSplitter.Form.LINES
                    : JsonSplitter.Form.ARRAY,
                bytesMax,
                parts::add)
            : null;
  }

  private boolean isGzip() {
    return coding.equalsIgnoreCase("gzip") || coding.equalsIgnoreCase("x-gzip");
  }

  void read(ByteBuf data, Messages messages) {
    boolean isStream = rule.method().isClientStreaming();
    if (!coding.equalsIgnoreCase("identity") && (isStream || !isGzip())) {
      String expected = isStream ? "none for a stream" : "gzip or none";
      throw HttpRefusal.of(
          415,
          Status.INVALID_ARGUMENT,
          "content-encoding: %s (expected: %s)".formatted(coding, expected));
    }
    ByteString part = UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(data));
    if (splitter != null) {
      split(() -> splitter.add(part), messages);
    } else if (isUpload) {
      hasUploaded = true;
      send(part, messages);
    } else if (!rule.body().isEmpty()) {
      body = append(body, part);
    }
  }

  private ByteString append(ByteString start, ByteString part) {
    if (start.size() + part.size() > bytesMax) {
      throw MessageFrames.tooLarge(bytesMax);
    }
    return start.concat(part);
  }

  void readEnd(Messages messages) {
    if (splitter != null) {
      split(splitter::end, messages);
    } else if (!hasUploaded) {
      ByteString complete = body;
      body = ByteString.EMPTY;
      send(isGzip() && !complete.isEmpty() ? inflate(complete, messages) : complete, messages);
    }
  }

  /** Drops the body of a request that has ended early; its memory is no longer accounted for. */
  void discard() {
    body = ByteString.EMPTY;
  }

  private ByteString inflate(ByteString compressed, Messages messages) {
    ByteString plain = ByteString.EMPTY;
    try (InputStream in = new GZIPInputStream(compressed.newInput())) {
      for (byte[] part = in.readNBytes(CHUNK_BYTES);
          part.length > 0;
          part = in.readNBytes(CHUNK_BYTES)) {
        plain = append(plain, UnsafeByteOperations.unsafeWrap(part));
        messages.reserve(part.length);
      }
      return plain;
    } catch (IOException e) {
      throw Status.INVALID_ARGUMENT
          .withDescription(
              "body: cannot be decompressed; content-encoding is gzip, but the data is"
                  + " not valid gzip")
          .asRuntimeException();
    }
  }

  private void split(Runnable more, Messages messages) {
    try {
      more.run();
    } catch (InvalidRequestException e) {
      throw JsonError.of(e);
    } catch (MessageTooLargeException e) {
      throw MessageFrames.tooLarge(bytesMax);
    }
    for (ByteString part : parts) {
      send(part, messages);
    }
    parts.clear();
  }

  private void send(ByteString json, Messages messages) {
    try {
      messages.accept(rule.reader().read(values, query, contentType, json, messages::reserve));
    } catch (InvalidRequestException e) {
      throw JsonError.of(e);
    }
  }
}
