package io.quorate.gateway.internal.call;

import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.quorate.gateway.internal.guard.TransactionHeaders;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Head;
import io.quorate.gateway.internal.http.Http1Headers;
import io.quorate.gateway.internal.http.ProxyHeaders;
import io.quorate.gateway.internal.status.PercentText;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts between HTTP headers and gRPC metadata. Hop-by-hop and protocol headers are dropped. So
 * are the headers that upstreams trust the gateway to set, which prevents clients from spoofing
 * them.
 *
 * <p>gRPC cannot carry a header with characters other than {@code a-z0-9_.-} in its name, or beyond
 * printable ASCII in its value, so the service gets only its name, in {@code
 * quorate-omitted-header}.
 */
final class HeaderTranslation {
  private static final Set<String> RESERVED =
      Stream.concat(
              Http1Headers.HOP_BY_HOP.stream().map(Object::toString),
              Stream.of(
                  "accept",
                  "accept-encoding",
                  "content-encoding",
                  "content-length",
                  "content-type",
                  "expect",
                  "forwarded",
                  "host",
                  "user-agent",
                  "x-real-ip"))
          .collect(Collectors.toUnmodifiableSet());

  /**
   * Prefixes of headers that only the transport, the gateway or a transaction coordinator may set.
   */
  private static final List<String> RESERVED_PREFIXES =
      List.of(":", "grpc-", "quorate-", "tx-", "x-forwarded-");

  /** The forwarding headers whose place {@link ClientMetadata} takes. */
  private static final Set<String> REPLACED =
      Set.of(
          "x-forwarded-for",
          "x-forwarded-host",
          "x-forwarded-port",
          "x-forwarded-proto",
          "x-forwarded-user-agent");

  private static final Metadata.Key<String> COOKIE = key("cookie");

  private static final List<Metadata.Key<String>> TRANSPORT_KEYS =
      List.of(key("content-type"), key("grpc-encoding"), key("grpc-accept-encoding"));

  /** Names each header of the client that gRPC cannot carry. */
  private static final Metadata.Key<String> OMITTED = key("quorate-omitted-header");

  private static final Base64.Encoder TO_BASE64 = Base64.getEncoder().withoutPadding();

  private HeaderTranslation() {}

  /** Returns whether a header is reserved, and therefore not forwarded in either direction. */
  static boolean isReserved(String name) {
    if (RESERVED.contains(name)) {
      return true;
    }
    for (String prefix : RESERVED_PREFIXES) {
      if (name.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a name is a valid metadata key; gRPC allows fewer characters than HTTP. */
  static boolean isKey(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (!((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.')) {
        return false;
      }
    }
    return !name.isEmpty();
  }

  static boolean isPrintable(String value) {
    for (int i = 0; i < value.length(); i++) {
      if (value.charAt(i) < ' ' || value.charAt(i) > '~') {
        return false;
      }
    }
    return true;
  }

  /** Returns the upstream metadata: the client's headers plus the gateway's forwarding headers. */
  static Metadata toMetadata(Exchange exchange, boolean admitsTransactions) {
    Metadata metadata = new Metadata();
    StringBuilder cookies = null;
    for (Map.Entry<CharSequence, CharSequence> header : exchange.request()) {
      if (header.getKey().charAt(0) == ':') {
        continue;
      }
      String name = header.getKey().toString();
      // From a trusted proxy, only the forwarding headers that it is trusted for are left.
      boolean isForwarded =
          ProxyHeaders.includes(AsciiString.of(header.getKey()))
              ? exchange.trustedProxy() != null && !REPLACED.contains(name)
              : !isReserved(name)
                  || (admitsTransactions && TransactionHeaders.REQUEST.contains(name));
      if (!isForwarded) {
        continue;
      }
      String value = header.getValue().toString();
      if (name.equals(COOKIE.name())) {
        // HTTP/2 splits the header; RFC 9113 §8.2.3 requires one value for applications.
        cookies = cookies == null ? new StringBuilder() : cookies.append("; ");
        cookies.append(PercentText.ofHeader(value));
      } else if (isKey(name) && name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        putBinary(metadata, name, value);
      } else if (isKey(name) && isPrintable(value)) {
        metadata.put(key(name), value);
      } else {
        metadata.put(OMITTED, PercentText.ofHeader(name));
      }
    }
    if (cookies != null) {
      metadata.put(COOKIE, cookies.toString());
    }
    metadata.merge(ClientMetadata.of(exchange));
    return metadata;
  }

  static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /** Decodes a binary header, which may contain several comma-separated base64 values. */
  private static void putBinary(Metadata metadata, String name, String values) {
    for (String value : values.split(",")) {
      try {
        byte[] bytes = Base64.getDecoder().decode(value.strip());
        metadata.put(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER), bytes);
      } catch (IllegalArgumentException e) {
        throw Status.INVALID_ARGUMENT
            .withDescription(name + ": the value is not valid base64")
            .asRuntimeException();
      }
    }
  }

  /**
   * Converts a service's response headers, and consumes them. Most responses have only gRPC's own,
   * which are cheaper to remove by key than to list by name.
   */
  static Http2Headers toResponseHead(Metadata metadata) {
    TRANSPORT_KEYS.forEach(metadata::discardAll);
    return toHeaders(metadata).status(Head.OK);
  }

  static Http2Headers toHeaders(Metadata metadata) {
    Http2Headers headers = Head.empty();
    for (String name : metadata.keys()) {
      if (isReserved(name) || !isKey(name)) {
        continue;
      }
      if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        values(metadata, Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER))
            .forEach(value -> headers.add(name, TO_BASE64.encodeToString(value)));
      } else {
        copyText(name, metadata, headers);
      }
    }
    return headers;
  }

  /** Copies a participant's verdict and receipt, which {@link #toHeaders} drops as reserved. */
  static void copyVerdict(Metadata trailers, Http2Headers headers) {
    TransactionHeaders.TRAILERS.forEach(name -> copyText(name, trailers, headers));
  }

  private static void copyText(String name, Metadata metadata, Http2Headers headers) {
    for (String value : values(metadata, key(name))) {
      if (isPrintable(value)) {
        headers.add(name, value.strip());
      }
    }
  }

  private static <T> Iterable<T> values(Metadata metadata, Metadata.Key<T> key) {
    Iterable<T> values = metadata.getAll(key);
    return values == null ? List.of() : values;
  }
}
