package io.quorate.gateway.internal.proxy;

import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.util.Map;
import java.util.Set;

/**
 * The changes that an HTTP route makes to the headers in one direction.
 *
 * @param set headers that replace those of the same name
 */
public record HeaderEdits(Map<AsciiString, String> set, Set<AsciiString> remove) {
  /** No changes. */
  public static final HeaderEdits NONE = new HeaderEdits(Map.of(), Set.of());

  /**
   * Parses the name of a header that a route may change.
   *
   * @throws IllegalArgumentException if it is invalid, or the gateway controls the header
   */
  public static AsciiString name(String text) {
    AsciiString name = AsciiString.of(text).toLowerCase();
    if (HttpHeaderValidationUtil.validateToken(text) >= 0 || RequestHead.isControlled(name)) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: the name of a header that the gateway does not control)"
              .formatted(text));
    }
    return name;
  }

  /** Returns whether incoming headers of this name are dropped. */
  boolean drops(AsciiString name) {
    return set.containsKey(name) || remove.contains(name);
  }

  void applyTo(Http2Headers headers) {
    remove.forEach(headers::remove);
    set.forEach(headers::set);
  }
}
