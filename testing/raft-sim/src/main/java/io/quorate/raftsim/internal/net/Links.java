package io.quorate.raftsim.internal.net;

import java.util.TreeSet;

/** The links between nodes, which can be cut in each direction. */
public final class Links {
  private record Link(long from, long to) implements Comparable<Link> {
    @Override
    public int compareTo(Link other) {
      return from != other.from ? Long.compare(from, other.from) : Long.compare(to, other.to);
    }
  }

  private final TreeSet<Link> cut = new TreeSet<>();

  /** Whether messages from one node reach another. */
  public boolean isOpen(long from, long to) {
    return cut.isEmpty() || !cut.contains(new Link(from, to));
  }

  /** Cuts the link from one node to another; the opposite direction is unchanged. */
  public void cut(long from, long to) {
    cut.add(new Link(from, to));
  }

  /** Restores all links. */
  public void heal() {
    cut.clear();
  }
}
