package io.quorate.gateway.internal.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;

/** Headers of responses. Netty's codecs look constants up, and copy them, faster than strings. */
public final class Head {
  /** The status {@code 200}. */
  public static final AsciiString OK = HttpResponseStatus.OK.codeAsText();

  private static final int BUCKETS = 4;

  private Head() {}

  /** No headers. Names are not checked: they are constants, or keys of gRPC's metadata. */
  public static Http2Headers empty() {
    return new DefaultHttp2Headers(false, BUCKETS);
  }
}
