package io.quorate.gateway.internal.status;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;

/** Percent-encodes text to printable ASCII, for use in headers, URLs and log lines. */
public final class PercentText {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private PercentText() {}

  /** Encodes text as percent-escaped UTF-8, the format of the {@code grpc-message} trailer. */
  public static String encode(String text) {
    String encoded = escape(new String(text.getBytes(UTF_8), ISO_8859_1).replace("%", "%25"), ' ');
    // HTTP strips the spaces around a value, which would turn the name "admin " into "admin".
    return encoded.startsWith(" ") || encoded.endsWith(" ")
        ? encoded.replaceAll("^ | $", "%20")
        : encoded;
  }

  /**
   * Escapes spaces, control characters and non-ASCII bytes, which a URL must not contain.
   *
   * @param sent one character per byte; existing escapes are kept
   */
  public static String ofBytes(String sent) {
    return escape(sent, '!');
  }

  /** Like {@link #ofBytes}, but keeps spaces, which gRPC metadata can carry. */
  public static String ofHeader(String sent) {
    return escape(sent, ' ');
  }

  private static String escape(String bytes, char lowest) {
    StringBuilder encoded = null;
    int from = 0;
    for (int i = 0; i < bytes.length(); i++) {
      char c = bytes.charAt(i);
      if (c < lowest || c > '~') {
        encoded = encoded == null ? new StringBuilder() : encoded;
        encoded.append(bytes, from, i).append('%').append(HEX.toHexDigits((byte) c));
        from = i + 1;
      }
    }
    return encoded == null ? bytes : encoded.append(bytes, from, bytes.length()).toString();
  }
}
