package io.quorate.gateway.internal.http;

import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes HTTP/1.1 requests strictly, and converts their heads to the form of HTTP/2.
 *
 * <p>A request gets 400, and its connection is closed, if it has both {@code Content-Length} and
 * {@code Transfer-Encoding}, conflicting or malformed lengths, a malformed chunk, a last transfer
 * coding other than {@code chunked}, or {@code Transfer-Encoding} in HTTP/1.0. The connection is
 * also closed after a request with further codings (501), or beyond {@code limits.headers} (414,
 * 431). If the request line has an absolute URL, its host replaces the {@code Host} header.
 */
final class RequestDecoder extends HttpRequestDecoder {
  /** The start of a target in absolute form, whose authority replaces {@code Host}. */
  private static final Pattern ABSOLUTE = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://([^/?]*)/?");

  RequestDecoder(int headerBytes) {
    super(
        new HttpDecoderConfig().setMaxInitialLineLength(headerBytes).setMaxHeaderSize(headerBytes));
  }

  /**
   * Rejects ambiguous framing, which enables request smuggling. Older Netty versions would accept
   * it.
   */
  @Override
  protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
    throw new IllegalArgumentException("both Transfer-Encoding and Content-Length");
  }

  /** Returns why a request is rejected, or null if it is well-formed. */
  static @Nullable Violation violation(HttpRequest request) {
    Throwable problem = request.decoderResult().cause();
    if (problem instanceof TooLongHttpLineException) {
      return Violation.LINE_TOO_LONG;
    }
    if (problem instanceof TooLongHttpHeaderException) {
      return Violation.HEADERS_TOO_LARGE;
    }
    if (problem == null && !isHttp10(request) && hasUnknownCoding(request.headers())) {
      return Violation.UNKNOWN_CODING;
    }
    int hosts = request.headers().getAll(HttpHeaderNames.HOST).size();
    boolean isMalformed =
        problem != null
            || hosts > 1
            || (hosts == 0 && !isHttp10(request)) // RFC 9112 §3.2
            || Http1Headers.hasAmbiguousFraming(request)
            // For this draft of WebSocket, Netty reads a body that no header announces.
            || request.headers().contains(HttpHeaderNames.SEC_WEBSOCKET_KEY1);
    return isMalformed ? Violation.MALFORMED : null;
  }

  /**
   * RFC 9112 §6.1. A body whose last coding is not chunked has no known end, and gets 400 (§6.3).
   */
  private static boolean hasUnknownCoding(HttpHeaders headers) {
    if (!headers.contains(HttpHeaderNames.TRANSFER_ENCODING)) {
      return false;
    }
    List<String> codings =
        Stream.of(
                String.join(",", headers.getAll(HttpHeaderNames.TRANSFER_ENCODING)).split(",", -1))
            .map(each -> each.strip().toLowerCase(Locale.ROOT))
            .toList();
    return codings.size() > 1
        && codings.indexOf("chunked") == codings.size() - 1
        && !codings.contains("");
  }

  static boolean isHttp10(HttpRequest request) {
    return request.protocolVersion().equals(HttpVersion.HTTP_1_0);
  }

  static boolean hasBody(HttpRequest request) {
    return request.decoderResult().isFailure()
        || request.headers().contains(HttpHeaderNames.TRANSFER_ENCODING)
        || HttpUtil.getContentLength(request, 0L) > 0;
  }

  /** Returns the headers as {@link Exchange#request} describes them. */
  static Http2Headers headers(HttpRequest request) {
    Http2Headers headers = Http1Headers.endToEnd(request.headers());
    CharSequence host = headers.getAndRemove(HttpHeaderNames.HOST);
    // For a request line that it cannot read, Netty makes up a complete request.
    String target = request instanceof FullHttpRequest ? "" : request.uri();
    if (!target.startsWith("/")) {
      Matcher absolute = ABSOLUTE.matcher(target);
      if (absolute.lookingAt()) {
        host = absolute.group(1);
        target = "/" + target.substring(absolute.end());
      }
    }
    if (host != null) {
      headers.authority(host);
    }
    if (isWebSocketHandshake(request)) {
      headers.add(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET);
    }
    return headers.method(request.method().asciiName()).path(target);
  }

  private static boolean isWebSocketHandshake(HttpRequest request) {
    HttpHeaders headers = request.headers();
    return headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
        && headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
        && request.method().equals(HttpMethod.GET)
        && !isHttp10(request)
        && !hasBody(request);
  }
}
