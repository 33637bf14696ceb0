package io.quorate.raftsim.internal.soak.link;

/**
 * The link from one node to another, in one direction.
 *
 * @param from the sender
 * @param to the receiver
 */
public record Link(long from, long to) {
  public Link {
    if (from == to) {
      throw new IllegalArgumentException("to: %d (expected: another node than from)".formatted(to));
    }
  }
}
