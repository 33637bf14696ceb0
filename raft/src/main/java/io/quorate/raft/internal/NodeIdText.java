package io.quorate.raft.internal;

import io.quorate.raft.quorum.NodeIds;
import java.util.Arrays;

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

  /** Parses the value of an option as a list of ids, or throws {@link IllegalArgumentException}. */
  public static NodeIds list(String name, String value) {
    try {
      return NodeIds.of(Arrays.stream(value.split(",", -1)).mapToLong(NodeIdText::parse).toArray());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "%s: %s (expected: non-zero node ids, separated by commas)".formatted(name, value), e);
    }
  }
}
