package io.quorate.gateway.internal.edge;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compresses textual responses with gzip for clients that accept it (RFC 9110 §12.5.3).
 *
 * <p>A response is compressed if it meets all of these conditions:
 *
 * <ul>
 *   <li>{@code Accept-Encoding} gives {@code gzip}, {@code x-gzip} or {@code *} a weight above 0,
 *       and not below that of {@code identity}. A missing or malformed header means no compression.
 *   <li>Its type is text, ends in {@code +json} or {@code +xml}, or is {@code application/json},
 *       {@code x-ndjson}, {@code xml}, {@code javascript}, {@code yaml} or {@code wasm}.
 *   <li>Its {@code Content-Length} is at least 1 KiB, or unknown.
 *   <li>It has no {@code Content-Encoding}, and neither it nor the request has {@code
 *       Cache-Control: no-transform}.
 *   <li>It is not a response to HEAD, and its status is not 101, 204, 206 or 304.
 * </ul>
 *
 * <p>A compressed response loses {@code Content-Length}, {@code Accept-Ranges} and its digest
 * headers, and its {@code ETag} becomes weak. {@code Vary: accept-encoding} is set, the compression
 * level is 1, and streams are not delayed.
 */
final class Compression implements Exchange.Handler {
  /** A smaller body fits into one packet anyway. */
  private static final int BYTES_MIN = 1024;

  private static final Pattern COMPRESSIBLE =
      Pattern.compile(
          "(?i)(?!application/grpc)(?:text/[^;\\s]+|[^;\\s]+\\+(?:json|xml)"
              + "|application/(?:json|x-ndjson|xml|javascript|yaml|wasm))\\s*(?:;.*)?");

  private static final Pattern CODING =
      Pattern.compile("([^;\\s]+)(?:\\s*;\\s*q=(0(?:\\.\\d{0,3})?|1(?:\\.0{0,3})?))?");

  /** Headers that describe the uncompressed bytes. */
  private static final List<String> STALE =
      List.of(
          "content-length",
          "accept-ranges",
          "content-md5",
          "content-digest",
          "repr-digest",
          "digest");

  private final Exchange.Handler next;

  Compression(Exchange.Handler next) {
    this.next = next;
  }

  @Override
  public Exchange.Listener handle(Exchange exchange) {
    exchange.filter(response -> new Compressing(exchange, response));
    return next.handle(exchange);
  }

  /** Returns whether the client accepts gzip, and does not prefer an uncompressed body. */
  private static boolean acceptsGzip(Http2Headers request) {
    double gzip = -1;
    double others = 0;
    double identity = 0;
    for (String element : elements(request, HttpHeaderNames.ACCEPT_ENCODING)) {
      Matcher coding = CODING.matcher(element);
      if (!coding.matches()) {
        return false;
      }
      double weight = coding.group(2) == null ? 1 : Double.parseDouble(coding.group(2));
      switch (coding.group(1)) {
        case "gzip", "x-gzip" -> gzip = weight;
        case "*" -> others = weight;
        case "identity" -> identity = weight;
        default -> {}
      }
    }
    double weight = gzip < 0 ? others : gzip;
    return weight > 0 && weight >= identity;
  }

  /** Returns the elements of a comma-separated header, in lower case. */
  private static List<String> elements(Http2Headers headers, AsciiString name) {
    List<String> elements = new ArrayList<>();
    for (CharSequence line : headers.getAll(name)) {
      for (String element : line.toString().toLowerCase(Locale.ROOT).split(",", -1)) {
        if (!element.isBlank()) {
          elements.add(element.strip());
        }
      }
    }
    return elements;
  }

  private static boolean forbidsChanges(Http2Headers headers) {
    return elements(headers, HttpHeaderNames.CACHE_CONTROL).contains("no-transform");
  }

  /** A body of unknown length counts as large enough, because its headers cannot be delayed. */
  private static boolean isCompressible(Http2Headers response) {
    return COMPRESSIBLE.matcher(response.get(HttpHeaderNames.CONTENT_TYPE, "")).matches()
        && response.getLong(HttpHeaderNames.CONTENT_LENGTH, BYTES_MIN) >= BYTES_MIN
        && !response.contains(HttpHeaderNames.CONTENT_ENCODING)
        && !forbidsChanges(response);
  }

  private static final class Compressing extends ResponseFilter {
    private final Exchange exchange;
    private @Nullable GzipEncoder encoder;

    Compressing(Exchange exchange, Response next) {
      super(next);
      this.exchange = exchange;
    }

    @Override
    public void headers(Http2Headers headers, boolean isEnd) {
      int status = Integer.parseInt(headers.status().toString());
      // A 304 must repeat the cached response's Vary, but has no content type to decide by.
      if (status == 304 || (status >= 200 && status != 204 && isCompressible(headers))) {
        List<String> vary = elements(headers, HttpHeaderNames.VARY);
        if (!vary.contains("accept-encoding") && !vary.contains("*")) {
          headers.add(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT_ENCODING);
        }
        if (!isEnd && status != 206 && status != 304 && isWanted()) {
          begin(headers);
        }
      }
      super.headers(headers, isEnd);
    }

    private boolean isWanted() {
      return !exchange.method().equals("HEAD")
          && acceptsGzip(exchange.request())
          && !forbidsChanges(exchange.request());
    }

    private void begin(Http2Headers headers) {
      encoder = new GzipEncoder();
      STALE.forEach(headers::remove);
      headers.set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);
      CharSequence tag = headers.get(HttpHeaderNames.ETAG);
      if (tag != null && !tag.toString().startsWith("W/")) {
        headers.set(HttpHeaderNames.ETAG, "W/" + tag);
      }
    }

    @Override
    public void data(ByteBuf data, boolean isEnd) {
      super.data(encoder == null ? data : encoder.encode(data, isEnd), isEnd);
    }

    @Override
    public void trailers(Http2Headers trailers) {
      if (encoder != null) {
        super.data(encoder.encode(Unpooled.EMPTY_BUFFER, true), false);
        STALE.forEach(trailers::remove);
      }
      super.trailers(trailers);
    }
  }
}
