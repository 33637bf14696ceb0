package io.quorate.core.tx.codec;

import org.jspecify.annotations.Nullable;

/** The mapping between one Java type and JSON. */
interface Shape {

  /** Describes the accepted JSON for error messages, for example {@code "a whole number"}. */
  String expected();

  /** Writes a non-null value of this shape's type. */
  void write(Object value, JsonWriter out);

  /** Reads a value from JSON that is not {@code null}. */
  Object read(JsonReader in);

  /** Returns whether JSON {@code null} is accepted, and decoded as {@link #ofNull()}. */
  default boolean takesNull() {
    return false;
  }

  /** Returns the value for JSON {@code null}. Called only if {@link #takesNull()}. */
  default @Nullable Object ofNull() {
    throw new IllegalStateException("this type does not accept null");
  }

  /**
   * Returns whether {@code value} is encoded as JSON {@code null}. Called only if {@link
   * #takesNull()}.
   */
  default boolean isNull(@Nullable Object value) {
    return value == null;
  }

  /** Returns whether a missing member is accepted, and decoded as {@link #ofAbsent()}. */
  default boolean takesAbsent() {
    return takesNull();
  }

  /** Returns the value for a missing member. Called only if {@link #takesAbsent()}. */
  default @Nullable Object ofAbsent() {
    return ofNull();
  }

  /** Writes a value, and rejects {@code null} unless the shape accepts it. */
  static void writeElement(Shape shape, @Nullable Object value, JsonWriter out) {
    if (shape.takesNull() && shape.isNull(value)) {
      out.ascii("null");
    } else if (value != null) {
      shape.write(value, out);
    } else {
      throw empty(shape, out.path());
    }
  }

  /** Reads a value, and rejects {@code null} unless the shape accepts it. */
  static @Nullable Object readElement(Shape shape, JsonReader in) {
    if (!in.nextIsNull()) {
      return shape.read(in);
    }
    if (shape.takesNull()) {
      return shape.ofNull();
    }
    throw empty(shape, in.path());
  }

  private static PayloadException empty(Shape shape, JsonPath path) {
    return path.error(
        "null (expected: %s; only Optional or @Nullable may be empty)".formatted(shape.expected()));
  }
}
