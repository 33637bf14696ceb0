package io.quorate.raft.core;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The start history that a node stores for itself and its peers in order to detect data loss. If a
 * node's directory is emptied or replaced with an older copy, the node has no record of a start
 * that its peers have recorded, and concludes that it may have lost votes and acknowledged entries.
 * Immutable.
 *
 * <p>The affected node tracks its own readmission, so a change of leader does not interrupt it.
 *
 * @param node the id of the node that stores this history; 0 if it has not been recorded yet
 * @param lost whether data loss was detected and the leader has not yet readmitted the node
 * @param since the non-voter index, before which any information about this node is obsolete: the
 *     node was not a voter at that log index, so its earlier acknowledgements do not count
 * @param own this node's {@link Restored#boot boot numbers}, oldest first; at most {@link #OWN_MAX}
 * @param others the latest known start of each other node
 * @param alone whether this node may become leader once without the votes of the others, because an
 *     operator has declared them lost
 */
public record Starts(
    long node,
    boolean lost,
    long since,
    List<Long> own,
    SortedMap<Long, Known> others,
    boolean alone) {

  /** The maximum number of its own starts that a node records. */
  public static final int OWN_MAX = 1_000;

  /** The empty history. */
  public static final Starts NONE = new Starts(0, false, 0, List.of(), new TreeMap<>(), false);

  /**
   * A recorded start of another node.
   *
   * @param boot the boot number
   * @param at a log index that was committed when the start was recorded, and is not less than the
   *     latest {@link Starts#since} that the node reported. An older copy of that node's directory
   *     has no {@code since} beyond this index
   */
  public record Known(long boot, long at) {}

  public Starts {
    own = List.copyOf(own);
    others = Collections.unmodifiableSortedMap(new TreeMap<>(others));
    if (own.size() > OWN_MAX) {
      throw new IllegalArgumentException(
          "own: %d boot numbers (expected: at most %d)".formatted(own.size(), OWN_MAX));
    }
  }

  /** Returns a copy that records another start of this node. */
  public Starts started(long boot) {
    List<Long> boots = new ArrayList<>(own.size() == OWN_MAX ? own.subList(1, OWN_MAX) : own);
    boots.add(boot);
    return new Starts(node, lost, since, boots, others, alone);
  }

  /**
   * Returns whether the given start is one of this node's own. Boots before the oldest recorded one
   * count as its own.
   */
  public boolean remembers(long boot) {
    return own.contains(boot) || (own.size() == OWN_MAX && boot < own.getFirst());
  }

  Starts with(long other, Known known) {
    Map<Long, Known> more = new TreeMap<>(others);
    more.put(other, known);
    return new Starts(node, lost, since, own, new TreeMap<>(more), alone);
  }

  /**
   * Returns a copy in which the node is marked as having lost data and awaiting readmission, or in
   * which that mark is cleared.
   */
  public Starts lost(boolean isLost) {
    return new Starts(node, isLost, isLost ? 0 : since, own, others, alone);
  }

  /**
   * Returns a copy in which the permission to become leader once without other votes is set or
   * cleared.
   */
  public Starts alone(boolean isForcedRecovery) {
    return new Starts(node, lost, since, own, others, isForcedRecovery);
  }

  /** Returns a copy that is owned by the given node. */
  Starts of(long self) {
    return new Starts(self, lost, since, own, others, alone);
  }

  /**
   * Returns a copy with the given non-voter index, unless the current one is higher. The start in
   * which the node received it is recorded under the node's own id.
   */
  Starts since(long index, long self, long boot) {
    long latest = Math.max(since, index);
    return new Starts(node, lost, latest, own, others, alone).with(self, new Known(boot, latest));
  }
}
