package io.quorate.gateway.internal.json;

/** A request has malformed JSON, or a value that does not fit its field. */
public final class InvalidRequestException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;
  private static final int CHARS_MAX = 500;

  private final String field;
  private final String found;

  /**
   * Creates the exception.
   *
   * @param field the dotted path of the field; empty for the message itself
   * @param found the value and the rule that it breaks
   */
  InvalidRequestException(String field, String found) {
    super(field.isEmpty() ? shortened(found) : shortened(field) + ": " + shortened(found));
    this.field = shortened(field);
    this.found = found;
  }

  /** Truncates a field path or value, which may quote arbitrarily long client input. */
  private static String shortened(String text) {
    return text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX) + "…";
  }

  /** Returns the dotted path of the field; empty for the message itself. */
  public String field() {
    return field;
  }

  /** Returns the same error with the enclosing field or array index prepended to its path. */
  InvalidRequestException within(String outer) {
    return new InvalidRequestException(
        outer + (field.isEmpty() || field.startsWith("[") ? "" : ".") + field, found);
  }
}
