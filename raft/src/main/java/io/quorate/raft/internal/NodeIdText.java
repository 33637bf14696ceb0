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
}
