package io.quorate.raft.internal;

/** Node ids on a command line. */
public final class NodeIdText {
  private NodeIdText() {}

  /**
   * Parses an unsigned id: decimal, or hexadecimal with the prefix {@code 0x}.
   *
   * @throws NumberFormatException if it is neither
   */
  public static long parse(String text) {
    return text.startsWith("0x")
        ? Long.parseUnsignedLong(text.substring(2), 16)
        : Long.parseUnsignedLong(text);
  }

  /** Parses the value of an option as a nonzero id, or throws {@link IllegalArgumentException}. */
  public static long option(String name, String value) {
    try {
      long node = parse(value);
      if (node != 0) {
        return node;
      }
    } catch (NumberFormatException notANumber) {
      // Reported below, like 0.
    }
    throw new IllegalArgumentException(
        "%s: %s (expected: 1..%s)".formatted(name, value, Long.toUnsignedString(-1)));
  }
}
