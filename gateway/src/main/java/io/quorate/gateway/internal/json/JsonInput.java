package io.quorate.gateway.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.function.IntConsumer;

/**
 * A pull parser for RFC 8259 JSON in UTF-8. It exposes strings and numbers as ranges of bytes, and
 * throws {@link InvalidRequestException} for malformed input.
 */
final class JsonInput {
  /** The first token of a value. */
  enum Token {
    OBJECT,
    ARRAY,
    STRING,
    NUMBER,
    TRUE,
    FALSE,
    NULL
  }

  private static final int SHOWN_BYTES_MAX = 64;
  private static final byte[] NONE = {};

  Token token = Token.NULL;

  /** The current token is {@code text[start, end)}; a string has no quotes and no escapes. */
  byte[] text;

  int start;
  int end;

  /** The offset of the current token in the input. */
  int tokenAt;

  private final byte[] json;
  private final IntConsumer memory;
  private byte[] unescaped = NONE;
  private int at;
  private int depth;

  /** Whether the last token opened an object or an array, so that no comma may follow. */
  private boolean isFirst;

  JsonInput(byte[] json, IntConsumer memory) {
    this.json = json;
    this.text = json;
    this.memory = memory;
  }

  /** Returns an input whose current token is this string. */
  static JsonInput ofString(String value) {
    JsonInput in = new JsonInput(value.getBytes(UTF_8), bytes -> {});
    in.token = Token.STRING;
    in.end = in.json.length;
    return in;
  }

  int length() {
    return json.length;
  }

  /** Moves to the start of the input, past a byte order mark (RFC 8259 §8.1). */
  void rewind() {
    boolean hasMark =
        json.length > 2
            && json[0] == (byte) 0xef
            && json[1] == (byte) 0xbb
            && json[2] == (byte) 0xbf;
    reset(hasMark ? 3 : 0);
  }

  /** Returns the parser's state for {@link #reset}; the lower 32 bits are the offset. */
  long mark() {
    return (long) depth << 33 | (isFirst ? 1L << 32 : 0) | at;
  }

  void reset(long mark) {
    depth = (int) (mark >>> 33);
    isFirst = (mark & 1L << 32) != 0;
    at = (int) mark;
  }

  /** Reads the first token of the next value. */
  Token next() {
    int first = peek();
    text = json;
    tokenAt = at;
    start = at;
    token =
        switch (first) {
          case '"' -> string();
          case '{' -> open(Token.OBJECT);
          case '[' -> open(Token.ARRAY);
          case 't' -> word("true", Token.TRUE);
          case 'f' -> word("false", Token.FALSE);
          case 'n' -> word("null", Token.NULL);
          default -> number();
        };
    return token;
  }

  /** Reads the name of the next member and its colon; returns false at the end of the object. */
  boolean nextMember() {
    if (!hasNext('}')) {
      return false;
    }
    if (peek() != '"') {
      throw malformed("a name in double quotes");
    }
    tokenAt = at;
    token = string();
    if (peek() != ':') {
      throw malformed("a colon");
    }
    at++;
    return true;
  }

  /** Moves to the next element, which {@link #next} reads; returns false at the array's end. */
  boolean hasElement() {
    return hasNext(']');
  }

  /** Skips the rest of the value whose first token is the current one. */
  void skip() {
    Token first = token;
    while (first == Token.OBJECT ? nextMember() : first == Token.ARRAY && hasElement()) {
      next();
      skip();
    }
  }

  void expectEnd() {
    if (peek() >= 0) {
      throw new InvalidRequestException("", "unexpected text after the JSON value");
    }
  }

  void expect(Token expected, String rule) {
    if (token != expected) {
      throw wrong(rule);
    }
  }

  /** Makes an earlier string the current token again, without moving in the input. */
  JsonInput recall(int stringAt) {
    int position = at;
    at = stringAt;
    tokenAt = stringAt;
    token = string();
    at = position;
    return this;
  }

  /** Whether the current token has this ASCII text. */
  boolean is(String word) {
    boolean isEqual = end - start == word.length();
    for (int i = 0; isEqual && i < word.length(); i++) {
      isEqual = text[start + i] == word.charAt(i);
    }
    return isEqual;
  }

  String asString() {
    return new String(text, start, end - start, UTF_8);
  }

  /** The current token's text, shortened for an error message. */
  String shortened() {
    return end - start <= SHOWN_BYTES_MAX
        ? asString()
        : new String(text, start, SHOWN_BYTES_MAX, UTF_8) + "…";
  }

  /** The current value as an error message shows it. */
  String shown() {
    return switch (token) {
      case OBJECT -> "an object";
      case ARRAY -> "an array";
      case STRING -> '"' + shortened() + '"';
      case NUMBER, TRUE, FALSE, NULL -> shortened();
    };
  }

  /** Returns the error for a current value that breaks this rule. */
  InvalidRequestException wrong(String rule) {
    return new InvalidRequestException("", shown() + " (expected: " + rule + ")");
  }

  private InvalidRequestException malformed(String rule) {
    return new InvalidRequestException(
        "", "invalid JSON at byte " + at + " (expected: " + rule + ")");
  }

  /** Skips whitespace and returns the next byte, or -1 at the end. */
  private int peek() {
    for (; at < json.length; at++) {
      if (json[at] > ' ' || !JsonSplitter.isSpace(json[at])) {
        return json[at] & 0xff;
      }
    }
    return -1;
  }

  private boolean take(char expected) {
    boolean isThere = at < json.length && json[at] == expected;
    at += isThere ? 1 : 0;
    return isThere;
  }

  private boolean hasNext(char close) {
    boolean needsComma = !isFirst;
    isFirst = false;
    if (peek() == close) {
      at++;
      depth--;
      return false;
    }
    if (needsComma && !take(',')) {
      throw malformed("a comma or " + close);
    }
    return true;
  }

  private Token open(Token container) {
    if (++depth > JsonSettings.NESTING_MAX) {
      throw malformed("at most " + JsonSettings.NESTING_MAX + " levels of nesting");
    }
    end = ++at;
    isFirst = true;
    return container;
  }

  private Token word(String word, Token literal) {
    end = Math.min(json.length, at + word.length());
    if (!is(word)) {
      throw malformed("a value");
    }
    at = end;
    return literal;
  }

  private Token number() {
    take('-');
    if (!take('0')) {
      digits("a value");
    }
    if (take('.')) {
      digits("a digit");
    }
    if (take('e') || take('E')) {
      if (!take('+')) {
        take('-');
      }
      digits("a digit");
    }
    end = at;
    return Token.NUMBER;
  }

  private void digits(String rule) {
    int first = at;
    while (at < json.length && json[at] >= '0' && json[at] <= '9') {
      at++;
    }
    if (at == first) {
      throw malformed(rule);
    }
  }

  private Token string() {
    text = json;
    start = ++at;
    skipLiteralText();
    end = at;
    if (!take('"')) {
      unescape();
    }
    return Token.STRING;
  }

  /** Stops at a quote or a backslash. */
  private void skipLiteralText() {
    byte[] bytes = json;
    int i = at;
    while (i < bytes.length && bytes[i] != '"' && bytes[i] != '\\') {
      int length = bytes[i] >= ' ' ? 1 : Utf8.sequenceLength(bytes, i, bytes.length);
      if (length == 0) {
        at = i;
        throw malformed("UTF-8, with control characters escaped");
      }
      i += length;
    }
    at = i;
  }

  private void unescape() {
    end = 0;
    for (int from = start; ; skipLiteralText()) {
      int needed = end + at - from + Utf8.SEQUENCE_BYTES_MAX;
      if (needed > unescaped.length) {
        int size = Math.max(needed, (int) Math.min(json.length, 2L * needed));
        memory.accept(size - unescaped.length);
        unescaped = Arrays.copyOf(unescaped, size);
      }
      System.arraycopy(json, from, unescaped, end, at - from);
      end += at - from;
      if (take('"')) {
        break;
      }
      if (!take('\\')) {
        throw malformed("a closing quote");
      }
      end = Utf8.encode(escape(), unescaped, end);
      from = at;
    }
    text = unescaped;
    start = 0;
  }

  /** Reads what follows a backslash and returns its code point. */
  private int escape() {
    if (take('u')) {
      char unit = hexadecimal();
      if (!Character.isSurrogate(unit)) {
        return unit;
      }
      char low = take('\\') && take('u') ? hexadecimal() : 0;
      if (!Character.isSurrogatePair(unit, low)) {
        throw malformed("a complete surrogate pair");
      }
      return Character.toCodePoint(unit, low);
    }
    int index = at < json.length ? "\"\\/bfnrt".indexOf(json[at]) : -1;
    if (index < 0) {
      throw malformed("an escape sequence");
    }
    at++;
    return "\"\\/\b\f\n\r\t".charAt(index);
  }

  private char hexadecimal() {
    int unit = 0;
    for (int i = 0; i < 4; i++, at++) {
      int digit = at < json.length ? Character.digit(json[at], 16) : -1;
      if (digit < 0) {
        throw malformed("four hexadecimal digits");
      }
      unit = unit << 4 | digit;
    }
    return (char) unit;
  }
}
