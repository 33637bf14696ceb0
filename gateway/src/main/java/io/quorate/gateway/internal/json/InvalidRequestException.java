package io.quorate.gateway.internal.json;

/** A request does not say what its message needs. */
public final class InvalidRequestException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;
  private static final int CHARS_MAX = 500;

  private final String field;
  private final String found;

  /**
   * A wrong field.
   *
   * @param field its names from the message down, with dots; empty for the message itself
   * @param found what is wrong, and what is expected
   */
  InvalidRequestException(String field, String found) {
    super(field.isEmpty() ? shortened(found) : shortened(field) + ": " + shortened(found));
    this.field = shortened(field);
    this.found = found;
  }

  /** Both can quote the client's text, which may be as long as its message. */
  private static String shortened(String text) {
    return text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX) + "…";
  }

  /** The names of the field from the message down, with dots; empty for the message itself. */
  public String field() {
    return field;
  }

  /** The same, seen from the field or the element that holds it. */
  InvalidRequestException within(String outer) {
    return new InvalidRequestException(
        outer + (field.isEmpty() || field.startsWith("[") ? "" : ".") + field, found);
  }
}
