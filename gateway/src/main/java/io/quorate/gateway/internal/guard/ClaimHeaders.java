package io.quorate.gateway.internal.guard;

import io.grpc.Metadata;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.status.PercentText;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Passes claims of a verified token on as request headers.
 *
 * @param claims the name of the claim for each header
 */
public record ClaimHeaders(Map<Metadata.Key<String>, String> claims) {
  /** No headers. */
  public static final ClaimHeaders NONE = new ClaimHeaders(Map.of());

  /**
   * Removes these headers from a client's request, in every spelling that a server may take for
   * them.
   */
  void removeForged(Http2Headers request, Metadata metadata) {
    if (claims.isEmpty()) {
      return;
    }
    Set<String> reserved =
        claims.keySet().stream().map(key -> fold(key.name())).collect(Collectors.toSet());
    request.names().stream().filter(name -> reserved.contains(fold(name))).forEach(request::remove);
    for (String name : metadata.keys()) {
      if (reserved.contains(fold(name)) && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        metadata.discardAll(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
      }
    }
  }

  /** CGI, WSGI and PHP map different punctuation in a name to the same variable. */
  private static String fold(CharSequence name) {
    StringBuilder folded = new StringBuilder(name.length());
    name.chars().forEach(c -> folded.append(Character.isLetterOrDigit(c) ? (char) c : '-'));
    return folded.toString();
  }

  void add(Caller caller, Metadata headers) {
    claims.forEach((header, name) -> {
      Object claim = find(caller.claims(), name);
      if (claim instanceof List<?> list) {
        headers.put(
            header,
            list.stream()
                .filter(ClaimHeaders::isScalar)
                .map(each -> text(each).replace(",", "%2C"))
                .collect(Collectors.joining(",")));
      } else if (claim != null && isScalar(claim)) {
        headers.put(header, text(claim));
      }
    });
  }

  /**
   * Looks up a claim by its exact name, which may be a URL with dots, or else as a dotted path into
   * nested objects.
   */
  private static @Nullable Object find(Map<?, ?> object, String name) {
    Object found = object.get(name);
    for (int dot = name.indexOf('.'); found == null && dot > 0; dot = name.indexOf('.', dot + 1)) {
      if (object.get(name.substring(0, dot)) instanceof Map<?, ?> nested) {
        found = find(nested, name.substring(dot + 1));
      }
    }
    return found;
  }

  private static boolean isScalar(@Nullable Object value) {
    return value instanceof String || value instanceof Number || value instanceof Boolean;
  }

  private static String text(Object value) {
    return PercentText.encode(value.toString());
  }
}
