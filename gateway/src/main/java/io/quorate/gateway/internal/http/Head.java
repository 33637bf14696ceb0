package io.quorate.gateway.internal.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;

/** Helpers for response headers. Constants are {@link AsciiString}s, which Netty encodes faster. */
public final class Head {
  /** The status {@code 200}. */
  public static final AsciiString OK = HttpResponseStatus.OK.codeAsText();

  private static final int BUCKETS = 4;

  private Head() {}

  /** Returns empty headers without name validation: names are constants or gRPC metadata keys. */
  public static Http2Headers empty() {
    return new DefaultHttp2Headers(false, BUCKETS);
  }

  static int status(Http2Headers headers) {
    CharSequence status = headers.status();
    return Integer.parseInt(status, 0, status.length(), 10);
  }

  /**
   * Returns whether the status is 204 or 304. Removes the Content-Length of a 204 (RFC 9110 §8.6).
   */
  static boolean forbidsBody(Http2Headers headers) {
    int status = status(headers);
    if (status == HttpResponseStatus.NO_CONTENT.code()) {
      headers.remove(HttpHeaderNames.CONTENT_LENGTH);
      return true;
    }
    return status == HttpResponseStatus.NOT_MODIFIED.code();
  }
}
