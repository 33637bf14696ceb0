package io.quorate.core.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces the passwords of URLs by {@code ***}, before a message is shown or logged.
 *
 * <p>It parses no URL, because the URLs in error messages are the ones that do not parse. It masks
 * every position that may hold a password, and so sometimes a mistyped port or a user name.
 * Immutable.
 */
public final class Passwords {
  /** Group 1 of each pattern is a position that may hold a password. */
  private static final List<Pattern> POSITIONS =
      List.of(
          // A parameter, also misspelled or without its equals sign, up to the next parameter.
          Pattern.compile(
              "(?is)(?>(?:pas+w\\w{0,20}|pass(?:phrase)?|pwd) ?(?:=|%3D)|[?&;]password[:= ]?)"
                  + "(?!…|[&;]\\w+=)(.+?)(?=[&;][a-z]\\w{2,}=|$)"),
          // USER:PASSWORD@, unless that is HOST:PORT, and the @ belongs to a later parameter or
          // URL.
          Pattern.compile("(?s):/{2,}+[^:/\\[]*:(?!\\d+\\b[^@]*(?:://|[?&;]\\w+=))(.+)@"),
          // The same after a missing or malformed scheme.
          Pattern.compile(
              "(?s)^(?![^/@]*://)(?:[^:]*(?:jdbc:\\w+|https?)[:/]+(?=[^@]*:))?+[^:{]*:(.+)@"),
          // User information without a colon, which is a password or a token for many clients,
          // unless the @ belongs to a parameter or a file name. In a gRPC target, it follows the
          // name server.
          Pattern.compile(
              "(?<!unix|file)://(?![^:@/]*+/[^:@]*[?&;]\\w+=|[^:@]*[?&;](?i:user\\w*)=)(?>(?<=dns://)[^:@/]*/|/*)([^:]+)@"),
          // The same without a scheme. The port distinguishes it from an email address.
          Pattern.compile("^([^:]+)@[\\w.-]+:\\d"),
          // A YAML field without the space after its colon, unless that is HOST:PORT.
          Pattern.compile("(?is)(?<!\\S)password:(?!\\d{1,5}(?![\\w!#$%*+@-]))(\\S.*)"),
          // The option of redis-cli, pasted after a URL.
          Pattern.compile("(?s)\\s(?:-a|--pass)\\s+(.+)"),
          // USER:PASSWORD, cut off from its host by a shell or a list separator. A short typo in
          // a port is shown.
          Pattern.compile(
              "(?is)://[^:/\\[@]*:(?!-?\\d+\\b|(?:port|\\w|\\d\\w{1,4})\\b|.*@)([^/'\"]+)"));

  /** User information without a scheme, in a text that is known to be a URL. */
  private static final Pattern LEADING_USER = Pattern.compile("[^:/][^:]*(?=@)");

  /** The bound keeps the time linear in the length of a text. */
  private static final Pattern WORD = Pattern.compile("\\S{1,4096}");

  /** Shorter fragments of a password would match ordinary words and numbers. */
  private static final int FRAGMENT_LENGTH_MIN = 3;

  private final List<String> urls;
  private final List<String> passwords = new ArrayList<>();

  private Passwords(List<String> values) {
    urls = values.stream().filter(value -> !positions(value).isEmpty()).toList();
    for (String url : urls) {
      for (MatchResult position : positions(url)) {
        passwords.add(position.group(1));
        try {
          passwords.add(URLDecoder.decode(position.group(1), UTF_8));
        } catch (IllegalArgumentException malformed) {
          // Then no driver prints it decoded either.
        }
      }
    }
  }

  /** Finds the passwords in values that may be URLs, such as a command's arguments. */
  public static Passwords of(List<String> values) {
    return new Passwords(values);
  }

  /** Returns the text of one URL without its password. */
  public static String maskUrl(Object url) {
    String text = url.toString();
    BitSet hidden = new BitSet();
    markUrl(text, 0, hidden);
    Matcher user = LEADING_USER.matcher(text);
    if (user.lookingAt()) {
      hidden.set(0, user.end());
    }
    return replace(text, hidden);
  }

  /** Masks the URLs in a message whose sources are not known. A URL ends at white space. */
  public static String maskUrlsIn(String message) {
    return of(List.of()).mask(message);
  }

  /** Returns whether none of the values has a password. */
  public boolean isEmpty() {
    return urls.isEmpty();
  }

  /**
   * Masks the URLs in a message, and the fragments of the known passwords. A driver that splits a
   * URL in the wrong place reports such a fragment as a host, a port or a database.
   */
  public String mask(String message) {
    BitSet hidden = new BitSet();
    for (Matcher word = WORD.matcher(message); word.find(); ) {
      markUrl(word.group(), word.start(), hidden);
    }
    for (String url : urls) {
      for (int at = message.indexOf(url); at >= 0; at = message.indexOf(url, at + 1)) {
        markUrl(url, at, hidden);
      }
    }
    for (String password : passwords) {
      for (int from = 0; from < password.length(); from++) {
        if (isBoundary(password, from)) {
          markPrefixes(password.substring(from), message, hidden);
        }
      }
    }
    return replace(message, hidden);
  }

  /** Returns the rejection of a URL; if it has a password, as a masked copy without the cause. */
  public static IllegalArgumentException mask(IllegalArgumentException rejection, String url) {
    Passwords found = of(List.of(url));
    return found.isEmpty()
        ? rejection
        : new IllegalArgumentException(found.mask(String.valueOf(rejection.getMessage())));
  }

  private static List<MatchResult> positions(String url) {
    return POSITIONS.stream().flatMap(pattern -> pattern.matcher(url).results()).toList();
  }

  private static void markUrl(String url, int offset, BitSet hidden) {
    positions(url).forEach(each -> hidden.set(offset + each.start(1), offset + each.end(1)));
  }

  /** Marks the whole words of a message that are a prefix of the fragment, in any letter case. */
  private static void markPrefixes(String fragment, String message, BitSet hidden) {
    for (int start = 0; start < message.length(); start++) {
      int length = 0;
      while (isBoundary(message, start)
          && message.regionMatches(true, start + length, fragment, length, 1)) {
        length++;
        if (length >= FRAGMENT_LENGTH_MIN && isBoundary(message, start + length)) {
          hidden.set(start, start + length);
        }
      }
    }
  }

  private static boolean isBoundary(String text, int at) {
    return at == 0
        || at == text.length()
        || !Character.isLetterOrDigit(text.charAt(at - 1))
        || !Character.isLetterOrDigit(text.charAt(at));
  }

  private static String replace(String text, BitSet hidden) {
    StringBuilder masked = new StringBuilder();
    int shown = 0;
    for (int next = hidden.nextSetBit(0); next >= 0; next = hidden.nextSetBit(shown)) {
      masked.append(text, shown, next).append("***");
      shown = hidden.nextClearBit(next);
    }
    return masked.append(text, shown, text.length()).toString();
  }
}
