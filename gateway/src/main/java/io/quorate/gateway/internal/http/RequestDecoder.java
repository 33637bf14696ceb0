package io.quorate.gateway.internal.http;

import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decodes HTTP/1.1 requests strictly, and converts their heads to the form of HTTP/2. */
final class RequestDecoder extends HttpRequestDecoder {
  /** The start of a target in absolute form, whose authority replaces {@code Host}. */
  private static final Pattern ABSOLUTE = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://([^/?]*)/?");

  RequestDecoder(int headerBytes) {
    super(
        new HttpDecoderConfig().setMaxInitialLineLength(headerBytes).setMaxHeaderSize(headerBytes));
  }

  /** Older versions of Netty would drop {@code Content-Length} and go on. */
  @Override
  protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
    throw new IllegalArgumentException("both Transfer-Encoding and Content-Length");
  }

  /** Returns the status with which a request is rejected, or null if it is well-formed. */
  static @Nullable HttpResponseStatus rejection(HttpRequest request) {
    Throwable problem = request.decoderResult().cause();
    if (problem instanceof TooLongHttpLineException) {
      return HttpResponseStatus.REQUEST_URI_TOO_LONG;
    }
    if (problem instanceof TooLongHttpHeaderException) {
      return HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
    }
    int hosts = request.headers().getAll(HttpHeaderNames.HOST).size();
    boolean isMalformed =
        problem != null
            || hosts > 1
            || (hosts == 0 && !isHttp10(request)) // RFC 9112 §3.2
            || Http1Headers.hasAmbiguousFraming(request)
            // For this draft of WebSocket, Netty reads a body that no header announces.
            || request.headers().contains(HttpHeaderNames.SEC_WEBSOCKET_KEY1);
    return isMalformed ? HttpResponseStatus.BAD_REQUEST : null;
  }

  static boolean isHttp10(HttpRequest request) {
    return request.protocolVersion().equals(HttpVersion.HTTP_1_0);
  }

  static boolean hasBody(HttpRequest request) {
    return request.headers().contains(HttpHeaderNames.TRANSFER_ENCODING)
        || HttpUtil.getContentLength(request, 0L) > 0;
  }

  /** Returns the headers as {@link Exchange#request} describes them. */
  static Http2Headers headers(HttpRequest request) {
    Http2Headers headers = Http1Headers.endToEnd(request.headers());
    CharSequence host = headers.getAndRemove(HttpHeaderNames.HOST);
    String target = request.uri();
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
