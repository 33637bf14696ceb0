package io.quorate.gateway.internal.http;

import io.netty.util.AsciiString;
import java.util.Set;

/** Recognizes the forwarding headers that servers trust because they expect a proxy to set them. */
public final class ProxyHeaders {
  /** The prefix of most such headers. */
  public static final String PREFIX = "x-forwarded-";

  private static final Set<AsciiString> OTHERS =
      Http1Headers.names(
          "client-ip",
          "true-client-ip",
          "x-client-ip",
          "x-forwarded",
          "x-original-url",
          "x-real-ip",
          "x-rewrite-url");

  private ProxyHeaders() {}

  /** Returns whether a header, named in lower case, is one of them. */
  public static boolean includes(AsciiString name) {
    return name.startsWith(PREFIX) || OTHERS.contains(name);
  }
}
