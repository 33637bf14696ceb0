package io.quorate.gateway.internal.json;

import com.google.protobuf.ByteString;
import java.util.function.Consumer;

/**
 * Splits a stream into JSON values as it arrives: the elements of an array, or one value on each
 * line. The values themselves are validated later, when they are converted.
 */
public final class JsonSplitter {
  /** The framing of the values. */
  public enum Form {
    /** {@code [1, 2]}. */
    ARRAY,
    /** Newline-delimited JSON; empty lines are skipped. */
    LINES
  }

  private enum State {
    BEFORE,
    FIRST,
    ELEMENT,
    AFTER
  }

  private final Form form;
  private final int bytesMax;
  private final Consumer<ByteString> values;
  private final ByteString.Output value = ByteString.newOutput();
  private State state;
  private int depth;
  private boolean isInString;
  private boolean isEscaped;
  private boolean isBlank = true;

  /**
   * Creates a splitter for one stream.
   *
   * @param bytesMax the maximum size of a value
   * @param values receives each value
   */
  public JsonSplitter(Form form, int bytesMax, Consumer<ByteString> values) {
    this.form = form;
    this.bytesMax = bytesMax;
    this.values = values;
    this.state = form == Form.ARRAY ? State.BEFORE : State.ELEMENT;
  }

  /**
   * Consumes the next part of the stream.
   *
   * @throws InvalidRequestException if the framing is wrong
   * @throws MessageTooLargeException if a value is too large
   */
  public void add(ByteString part) {
    for (int i = 0; i < part.size(); i++) {
      byte c = part.byteAt(i);
      if (form == Form.ARRAY) {
        addToArray(c);
      } else if (c == '\n') {
        emitLine();
      } else {
        keep(c);
      }
    }
  }

  /**
   * Consumes the end of the stream.
   *
   * @throws InvalidRequestException if the array is not closed
   */
  public void end() {
    if (form == Form.LINES) {
      emitLine();
    } else if (state != State.AFTER) {
      throw new InvalidRequestException("", "the body ends before its JSON array is closed");
    }
  }

  private void emitLine() {
    if (!isBlank) {
      emit();
    }
    value.reset();
  }

  private void addToArray(byte c) {
    if (state == State.ELEMENT || state == State.FIRST) {
      addToElement(c);
    } else if (state == State.BEFORE && c == '[') {
      state = State.FIRST;
    } else if (!isSpace(c)) {
      throw new InvalidRequestException("", "the body is not a JSON array");
    }
  }

  private void addToElement(byte c) {
    if (isInString) {
      isInString = isEscaped || c != '"';
      isEscaped = !isEscaped && c == '\\';
    } else if (depth == 0 && (c == ',' || c == ']')) {
      boolean isEmptyArray = state == State.FIRST && isBlank && c == ']';
      if (!isEmptyArray) {
        emit();
      }
      state = c == ',' ? State.ELEMENT : State.AFTER;
      return;
    } else {
      isInString = c == '"';
      depth += c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
      if (depth < 0) {
        throw new InvalidRequestException("", "the body is not a JSON array");
      }
    }
    keep(c);
  }

  private void keep(byte c) {
    if (value.size() == bytesMax) {
      throw new MessageTooLargeException(bytesMax);
    }
    isBlank &= isSpace(c);
    value.write(c);
  }

  private void emit() {
    if (isBlank) {
      throw new InvalidRequestException("", "an element is missing in the JSON array");
    }
    ByteString complete = value.toByteString();
    value.reset();
    isBlank = true;
    values.accept(complete);
  }

  static boolean isSpace(byte c) {
    return c == ' ' || c == '\n' || c == '\r' || c == '\t';
  }
}
