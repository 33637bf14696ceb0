package io.quorate.gateway.internal.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.gateway.internal.status.PercentText;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A path, or a prefix of whole segments, in both its literal and its fully normalized form. Servers
 * differ in how far they normalize paths. A request is therefore forwarded only if both forms
 * select the same route and rule, so that an alternative spelling cannot bypass access control.
 *
 * <p>Also rejected are {@code .} and {@code ..} segments in any spelling, malformed escapes, {@code
 * %00}, {@code #}, and a backslash or escaped slash inside a {@code ;parameter}.
 *
 * @param literal as it was sent, with all escapes in upper case
 * @param lenient decoded and case-folded, without empty segments and {@code ;parameters}, and with
 *     backslashes and escaped slashes as separators
 */
public record RequestPath(String literal, String lenient) {
  private static final Pattern SEPARATOR = Pattern.compile("[/\\\\]");

  /** Servers disagree on whether such a separator ends the parameter. */
  private static final Pattern SEPARATOR_IN_PARAMETER =
      Pattern.compile("(?:^|/)[^/;]*+;[^/]*?(?:\\\\|%2F|%5C)");

  /**
   * Parses a prefix from the configuration. The root is the empty prefix.
   *
   * @throws IllegalArgumentException if it is not a plain path
   */
  public static RequestPath prefix(String text) {
    String path = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
    if (!path.matches("(/[^/\\\\;?#*{}\\s]+)*")) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: a prefix of whole segments without wildcards, such as /api)"
              .formatted(text));
    }
    return parse(new String(path.getBytes(UTF_8), ISO_8859_1));
  }

  /**
   * Parses the path of a request.
   *
   * @param sent one character for each byte, without the query
   * @throws IllegalArgumentException if it has a dot segment or is malformed
   */
  static RequestPath parse(String sent) {
    if (isPlain(sent)) {
      return new RequestPath(sent, sent.toLowerCase(Locale.ROOT));
    }
    char[] literal = PercentText.ofBytes(sent).toCharArray();
    byte[] decoded = new byte[literal.length];
    int size = 0;
    for (int i = 0; i < literal.length; i++) {
      int c = literal[i] == '%' ? unescape(literal, i) : literal[i];
      if (c <= 0 || literal[i] == '#') {
        throw invalid(sent, "valid escapes, no NUL and no fragment");
      }
      decoded[size++] = (byte) c;
      i += literal[i] == '%' ? 2 : 0;
    }
    String path = new String(literal);
    if (SEPARATOR_IN_PARAMETER.matcher(path).find()) {
      throw invalid(sent, "no backslash or escaped slash in a ;parameter");
    }
    StringBuilder lenient = new StringBuilder();
    for (String segment : SEPARATOR.split(new String(decoded, 0, size, UTF_8), -1)) {
      int semicolon = segment.indexOf(';');
      String name = (semicolon < 0 ? segment : segment.substring(0, semicolon)).trim();
      if (name.equals(".") || name.equals("..")) {
        throw invalid(sent, "no dot segments");
      }
      lenient.append(name.isEmpty() ? "" : "/").append(name);
    }
    return new RequestPath(
        path, lenient.toString().toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT));
  }

  private static boolean isPlain(String path) {
    char previous = 0;
    for (int i = 0; i < path.length(); i++) {
      char c = path.charAt(i);
      if (c <= '%'
          || c > '~'
          || c == ';'
          || c == '\\'
          || (previous == '/' && (c == '/' || c == '.'))) {
        return false;
      }
      previous = c;
    }
    return true;
  }

  /** Converts an escape to upper case and returns its byte, or a negative number if malformed. */
  private static int unescape(char[] path, int at) {
    if (at + 2 >= path.length) {
      return -1;
    }
    path[at + 1] = Character.toUpperCase(path[at + 1]);
    path[at + 2] = Character.toUpperCase(path[at + 2]);
    return (Character.digit(path[at + 1], 16) << 4) | Character.digit(path[at + 2], 16);
  }

  private static IllegalArgumentException invalid(String sent, String expected) {
    return new IllegalArgumentException(
        "\"%s\" (expected: %s)".formatted(PercentText.ofBytes(sent), expected));
  }

  /**
   * Returns whether a path starts with this prefix's segments, in the literal or the lenient form.
   */
  public boolean covers(RequestPath path, boolean isLenient) {
    String prefix = isLenient ? lenient : literal;
    String whole = isLenient ? path.lenient : path.literal;
    return whole.startsWith(prefix)
        && (whole.length() == prefix.length() || whole.charAt(prefix.length()) == '/');
  }

  /** Replaces this prefix in a request target that it covers, and leaves the rest as it is. */
  String replaceIn(String target, int pathLength, String replacement) {
    int end = 0;
    for (int slash = literal.indexOf('/'); slash >= 0; slash = literal.indexOf('/', slash + 1)) {
      int next = target.indexOf('/', end + 1);
      end = next < 0 ? pathLength : Math.min(next, pathLength);
    }
    return (end == pathLength && replacement.isEmpty() ? "/" : replacement) + target.substring(end);
  }
}
