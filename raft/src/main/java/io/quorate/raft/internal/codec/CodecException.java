package io.quorate.raft.internal.codec;

/**
 * Signals that bytes do not conform to their binary format. The message contains the field, its
 * value and the rule that it violates.
 */
public final class CodecException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String field;

  /**
   * Creates an exception for an invalid field.
   *
   * @param field the name of the field
   * @param value the value that was found
   * @param rule a description of the valid values
   */
  public CodecException(String field, Object value, String rule) {
    super("%s: %s (expected: %s)".formatted(describe(field), value, rule));
    this.field = field;
  }

  /** The invalid part of the format. */
  public String field() {
    return field;
  }

  /** Spells out the one field name that does not explain itself; {@link #field} keeps it. */
  private static String describe(String field) {
    return field.equals("zero") ? "reserved zero padding" : field;
  }
}
