package io.quorate.gateway.internal.status;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** ASCII without spaces at its ends or control characters, with percent escapes for the rest. */
public final class PercentText {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private PercentText() {}

  /** As {@code grpc-message} has it. */
  public static String encode(String text) {
    StringBuilder encoded = new StringBuilder(text.length());
    for (byte c : text.getBytes(StandardCharsets.UTF_8)) {
      if (c >= ' ' && c <= '~' && c != '%') {
        encoded.append((char) c);
      } else {
        encoded.append('%').append(HEX.toHexDigits(c));
      }
    }
    return encoded.toString();
  }

  /**
   * Escapes what a URL must not hold: spaces, control characters and bytes beyond ASCII.
   *
   * @param sent a character for each byte; its own escapes stay
   */
  public static String ofBytes(String sent) {
    int plain = 0;
    while (plain < sent.length() && isVisible(sent.charAt(plain))) {
      plain++;
    }
    if (plain == sent.length()) {
      return sent;
    }
    StringBuilder encoded = new StringBuilder();
    for (int i = 0; i < sent.length(); i++) {
      char c = sent.charAt(i);
      if (isVisible(c)) {
        encoded.append(c);
      } else {
        encoded.append('%').append(HEX.toHexDigits((byte) c));
      }
    }
    return encoded.toString();
  }

  private static boolean isVisible(char c) {
    return c > ' ' && c <= '~';
  }
}
