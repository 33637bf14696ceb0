package io.quorate.raftsim.soak.link;

import io.quorate.core.internal.Internal;

/**
 * The link from one node to another, in one direction.
 *
 * @param from the sender
 * @param to the receiver
 * @hidden
 */
@Internal
public record Link(long from, long to) {
  public Link {
    if (from == to) {
      throw new IllegalArgumentException("to: %d (expected: another node than from)".formatted(to));
    }
  }
}
