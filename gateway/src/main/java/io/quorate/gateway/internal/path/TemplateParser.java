package io.quorate.gateway.internal.path;

import static io.quorate.gateway.internal.path.PathTemplate.ONE;
import static io.quorate.gateway.internal.path.PathTemplate.REST;
import static io.quorate.gateway.internal.path.PathTemplate.TO_THE_END;

import io.quorate.gateway.internal.path.PathTemplate.Variable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Reads path templates by the grammar of {@code google/api/http.proto}:
 *
 * <pre>{@code
 * Template = "/" Segments [ Verb ] ;
 * Segments = Segment { "/" Segment } ;
 * Segment  = "*" | "**" | LITERAL | Variable ;
 * Variable = "{" FieldPath [ "=" Segments ] "}" ;
 * FieldPath = IDENT { "." IDENT } ;
 * Verb     = ":" LITERAL ;
 * }</pre>
 *
 * <p>{@code **} is the last segment, variables are not nested, and no field is set twice.
 *
 * <p>The root path {@code /} and an empty verb are invalid. Literals have the characters of RFC
 * 3986 except {@code :} and {@code *}.
 */
final class TemplateParser {
  private final String text;
  private int at;
  private final List<String> segments = new ArrayList<>();
  private final List<Variable> variables = new ArrayList<>();

  TemplateParser(String text) {
    this.text = text;
  }

  PathTemplate parse() {
    expect('/');
    segments(false);
    String verb = "";
    if (isNext(':')) {
      at++;
      verb = literal("a verb");
    }
    if (at < text.length()) {
      throw syntaxError("\"/\" or \":\"");
    }
    return new PathTemplate(segments, verb, variables);
  }

  private void segments(boolean isInVariable) {
    segment(isInVariable);
    while (isNext('/')) {
      if (segments.getLast().equals(REST)) {
        throw syntaxError("nothing after \"**\" but a verb");
      }
      at++;
      segment(isInVariable);
    }
  }

  private void segment(boolean isInVariable) {
    if (isNext('{') && !isInVariable) {
      variable();
    } else if (text.startsWith(REST, at)) {
      at += REST.length();
      segments.add(REST);
    } else if (isNext('*')) {
      at++;
      segments.add(ONE);
    } else {
      segments.add(literal(isInVariable ? "a segment" : "a segment or \"{\""));
    }
  }

  private void variable() {
    expect('{');
    int nameAt = at;
    identifier();
    while (isNext('.')) {
      at++;
      identifier();
    }
    String field = text.substring(nameAt, at);
    if (variables.stream().anyMatch(other -> other.field().equals(field))) {
      at = nameAt;
      throw syntaxError("a field other than \"" + field + "\", which is already bound");
    }
    int start = segments.size();
    if (isNext('=')) {
      at++;
      segments(true);
    } else {
      segments.add(ONE);
    }
    expect('}');
    boolean isRest = segments.getLast().equals(REST);
    variables.add(new Variable(field, start, isRest ? TO_THE_END : segments.size()));
  }

  private void identifier() {
    int from = at;
    while (at < text.length() && isIdentifier(text.charAt(at), at > from)) {
      at++;
    }
    if (at == from) {
      throw syntaxError("the name of a field");
    }
  }

  private static boolean isIdentifier(char c, boolean allowsDigit) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || c == '_'
        || (allowsDigit && c >= '0' && c <= '9');
  }

  /** Reads the path characters of RFC 3986, except "*" and ":", which are template syntax. */
  private String literal(String expected) {
    StringBuilder literal = new StringBuilder();
    while (at < text.length()) {
      char c = text.charAt(at);
      if (c == '%') {
        if (!PercentCode.isEscape(text, at)) {
          throw syntaxError("two hexadecimal digits after \"%\"");
        }
        literal.append(text.substring(at, at + 3).toUpperCase(Locale.ROOT));
        at += 3;
      } else if (isLiteral(c)) {
        literal.append(c);
        at++;
      } else {
        break;
      }
    }
    if (literal.isEmpty()) {
      throw syntaxError(expected);
    }
    return literal.toString();
  }

  private static boolean isLiteral(char c) {
    return c > 0x7f
        ? Character.isLetterOrDigit(c)
        : isIdentifier(c, true) || "-.~!$&'()+,;=@".indexOf(c) >= 0;
  }

  private boolean isNext(char c) {
    return at < text.length() && text.charAt(at) == c;
  }

  private void expect(char c) {
    if (!isNext(c)) {
      throw syntaxError("\"" + c + "\"");
    }
    at++;
  }

  private IllegalArgumentException syntaxError(String expected) {
    String found = at < text.length() ? "\"" + text.charAt(at) + "\"" : "the end";
    return new IllegalArgumentException(
        "path: \"%s\", column %d: %s (expected: %s)".formatted(text, at + 1, found, expected));
  }
}
